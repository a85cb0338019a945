import * as v from 'valibot';
import { jsonBody, type Decoded } from './bodies/codecs';
import { integer, lenient, list, maybe, object, string } from './bodies/schemas';

const slowSends = object({
  /** For how long they have been slow. */
  spanMs: integer,
  count: integer,
  meanMs: integer,
  /** What they were most often seen waiting for. `process`: the broker itself did not get to run. */
  cause: lenient(v.picklist(['replica', 'disk', 'process', 'unknown']), 'unknown'),
  /** With the cause `replica`: the slave's connection, and its id in controller mode. */
  slaveAddress: maybe(string),
  slaveId: maybe(integer),
});
/** Sends that stay slow at one master. */
export type SlowSendsReport = Decoded<typeof slowSends>;

const redeliveries = object({
  group: string,
  topic: string,
  /** How often a message was scheduled again after its third or a later failure. */
  count: integer,
  spanMs: integer,
  /** The most failures of one message. */
  maxFailures: integer,
});
/** A group that gets the same messages of a topic again and again. */
export type RedeliveryReport = Decoded<typeof redeliveries>;

const symptoms = object({ slowSends: maybe(slowSends), redeliveries: list(redeliveries) });
const body = jsonBody(symptoms);

/** BatonMQ extension: a field of a broker's runtime info. It is JSON text, because that table has only strings. */
export const symptomsField = (own: Decoded<typeof symptoms>) => ({ batonmqSymptoms: JSON.stringify(own) });

/**
 * Reads the value of `batonmqSymptoms`. RocketMQ's brokers send none, which yields no symptoms.
 * @throws RemotingError BODY_MALFORMED
 */
export const readSymptoms = (field = '{}'): Decoded<typeof symptoms> => body.of({ body: Buffer.from(field) });
