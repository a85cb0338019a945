import * as v from 'valibot';
import { ClientError } from '../errors';
import { durationMs, liteTopicName, topicName, validate } from '../validation';
import type { Message } from './message';

const key = v.pipe(
  v.string(),
  v.excludes(' ', 'a key cannot contain a space, which separates keys on the wire; pass several keys as an array'),
);
const keyList = v.array(key);
const time = v.pipe(durationMs, v.maxValue(Number.MAX_SAFE_INTEGER));
const index = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 31 - 1));

const FIELDS = new Map<string, v.GenericSchema>(
  Object.entries({
    topic: topicName,
    body: v.custom(
      (body) => typeof body === 'string' || ArrayBuffer.isView(body),
      ({ received }) => `expected a string or Uint8Array, found ${received}; use "value" for JSON`,
    ),
    value: v.unknown(),
    tags: v.string(),
    keys: v.lazy((keys) => (Array.isArray(keys) ? keyList : key)),
    properties: v.pipe(
      v.custom<Record<string, string>>((one) => !(Symbol.iterator in Object(one)), 'expected a plain object'),
      v.record(v.pipe(v.string(), v.nonEmpty()), v.string()),
      // A Java broker would acknowledge a half message that no producer commits.
      v.check((one) => one['TRAN_MSG']?.toLowerCase() !== 'true', 'TRAN_MSG is reserved; use sendInTransaction'),
    ),
    orderKey: v.string(),
    liteTopic: liteTopicName,
    queueId: index,
    brokerName: v.string(),
    delayMs: time,
    deliverAtMs: time,
    delayLevel: index,
  } satisfies Record<keyof Message, v.GenericSchema>),
);

/** Runs for every send, so it visits only the fields that are set. @throws ClientError BAD_OPTION */
export function validateMessage(message: Message): void {
  if (message?.topic === undefined || (message.body === undefined) === (message.value === undefined)) {
    throw new ClientError('BAD_OPTION', 'a message needs a topic, and either a body or a value');
  }
  for (const name in message) {
    const schema = FIELDS.get(name);
    const value = message[name as keyof Message];
    if (schema === undefined) {
      throw new ClientError('BAD_OPTION', `a message has no field "${name}"`, {
        hint: `expected one of ${[...FIELDS.keys()].join(', ')}`,
      });
    }
    if (value !== undefined) validate(name, schema, value);
  }
}
