import * as v from 'valibot';
import type { Decoded } from './codecs';
import { boolean, list, maybe, number, object, string } from './schemas';

/** RocketMQ's topic attribute for a retention in hours. A value below 1 stands for the broker's. */
export const RESERVE_TIME = 'reserve.time';

/** The hours that a topic's attributes ask for; undefined if the broker's retention applies. */
export function reserveHoursOf(attributes: Readonly<Record<string, string>> | undefined): number | undefined {
  const hours = Number(attributes?.[RESERVE_TIME]);
  return hours > 0 ? hours : undefined;
}

/** The name under which the damage of kept files is listed and given up, in place of a topic. */
export const KEPT_FILES = '%KEPT_FILES%';

/** A key of the broker's runtime info. Its value is one of `KeptFilesState`. */
export const KEPT_FILES_KEY = 'keptFiles';

/**
 * - `off`: the replica group does not keep files, and has none
 * - `unused`: it would keep files, but has not needed any yet
 * - `complete`: this replica has all messages that the group keeps, wherever its log begins
 * - `incomplete`: it lacks some, or has not verified that yet
 * - `forced`: it lacks none that it knows of, but may have deleted pending messages with their log files
 */
export type KeptFilesState = 'off' | 'unused' | 'complete' | 'incomplete' | 'forced';

const topicRetention = object({
  topic: string,
  /** Its `reserve.time`. That has no effect unless the group keeps files. Lite and compacted topics have none. */
  reserveHours: maybe(number),
  /** The store time of its oldest message, in epoch ms; absent if it has none. */
  oldestMs: maybe(number),
  /** An estimate from the sizes of a few messages. */
  logBytes: number,
  keptBytes: number,
});

export const retention = object({
  /** Whether needed messages are saved beside the log, so that `reserve.time` applies. */
  keepsFiles: boolean,
  /** The bucket is then the only archive, and files cannot be kept. */
  hasTieredStorage: boolean,
  /** `fileReservedTime`; absent while that is unset. */
  brokerHours: maybe(number),
  logBytes: number,
  keptBytes: number,
  keptFileCount: number,
  /** The topic that was asked for. Otherwise all that have a `reserve.time` and the 100 largest, the largest first. */
  topics: list(topicRetention),
  /** How many further topics have messages. */
  omitted: number,
});

export type Retention = Decoded<typeof retention>;

/** The first queue offset for each of four ever smaller sets of readers; null if that set needs nothing. */
const firstOffset = v.nullable(v.number());

export const queueFloors = object({
  /** Each is a topic or LMQ, a queue id, a commit log offset that no needed record precedes, and four offsets. */
  floors: v.array(v.tuple([v.string(), v.number(), v.number(), firstOffset, firstOffset, firstOffset, firstOffset])),
  /** Names the search in the requests for its further pages; absent on the last page. */
  searchId: maybe(number),
  /** For each set of readers, about how many bytes it needs of the asking replica's due log files. */
  bytes: list(number),
  /** Work that cannot be kept holds the log from this offset on. */
  heldFrom: number,
  /** The master lacks kept files itself, or has answered a joining slave before it could confirm the floors. */
  isUncertain: boolean,
  /** The result of `encodeSpaceHolder` for whoever is owed most of the stored bytes, if anyone is. */
  holder: maybe(string),
});

export type QueueFloorsPage = Decoded<typeof queueFloors>;
