/** What a replica must save of its log: the master's answer, and the pure rules for using it. */
import { Fullness, queueName, type CleaningMode, type Verdict } from '@batonmq/broker-store/internals';
import type { SpaceHolder } from '@batonmq/protocol';

/**
 * Whose messages are kept. Each level is a part of the one before, so a replica that is short of space gives up one
 * after the other:
 * - `needed`: every reader's
 * - `owed`: those that are worth rejecting sends for
 * - `pinned`: those that do not expire by the broker's retention: pending deliveries, and the next level
 * - `reserved`: those of topics with a longer `reserve.time`
 */
export const LEVELS = ['needed', 'owed', 'pinned', 'reserved'] as const;

export type Level = (typeof LEVELS)[number];

export type ByLevel = Record<Level, number>;

export const byLevel = (valueOf: (level: Level, index: number) => number): ByLevel =>
  Object.fromEntries(LEVELS.map((level, index) => [level, valueOf(level, index)])) as ByLevel;

/** For each level, the first queue offset that it needs of a queue; Infinity if it needs none. */
export interface Floor extends ByLevel {
  readonly topic: string;
  readonly queueId: number;
  /** No needed record precedes this commit log offset. Earlier ones may be of a deleted topic of the same name. */
  readonly logOffset: number;
}

/** See `Requests.GetQueueFloors`. */
export interface FloorQuery {
  readonly logStart: number;
  readonly wantedOffset: number;
  readonly dueOffset: number;
  readonly reservedHours?: number | undefined;
  readonly isFinal: boolean;
  readonly isJoining: boolean;
}

/** See `queueFloors` of @batonmq/protocol. */
export interface Floors {
  /** By `queueName`. A queue that is absent has no needed message below the wanted offset. */
  readonly queues: ReadonlyMap<string, Floor>;
  readonly bytes: ByLevel;
  readonly heldFrom: number;
  readonly isUncertain: boolean;
  readonly holder: SpaceHolder | undefined;
}

/** The records of a queue from a queue offset on, and from a commit log offset on. */
export interface QueueStart {
  readonly topic: string;
  readonly queueId: number;
  readonly offset: number;
  readonly logOffset: number;
}

export const byQueue = <T extends { topic: string; queueId: number }>(all: Iterable<T>): Map<string, T> =>
  new Map(Iterator.from(all).map((one) => [queueName(one.topic, one.queueId), one]));

export function startsAt({ queues }: Floors, level: Level): QueueStart[] {
  return [...queues.values()]
    .filter((floor) => floor[level] < Infinity)
    .map((floor) => ({ topic: floor.topic, queueId: floor.queueId, offset: floor[level], logOffset: floor.logOffset }));
}

/** Below this share of the due log, the space that a conversion frees is not worth copying all the rest. */
const MIN_FREED_SHARE = 0.05;

/** Whether deleting `dueBytes` of the log frees enough, if `keptBytes` of them have to be copied first. */
export const isWorthConverting = (keptBytes: number, dueBytes: number, fileSize: number): boolean =>
  dueBytes - keptBytes >= Math.max(fileSize / 2, MIN_FREED_SHARE * dueBytes);

export interface Pressure {
  readonly mode: CleaningMode;
  readonly fullness: Fullness;
}

/** Forced cleaning deletes pending messages only when it would have to reject sends otherwise. */
const mayLosePending = ({ mode, fullness }: Pressure): boolean => mode === 'forced' && fullness >= Fullness.NEARLY_FULL;

/** Whether the oldest log file may go although only the messages of this level are saved. */
export function suffices(level: Level, verdict: Verdict, pressure: Pressure): boolean {
  if (level === 'reserved') return verdict !== 'keep' && mayLosePending(pressure);
  const allowed: Record<Verdict, readonly Level[]> = {
    keep: [],
    'if-unneeded': ['needed'],
    'if-unowed': ['needed', 'owed'],
    'for-space': ['needed', 'owed', 'pinned'],
    delete: ['needed', 'owed', 'pinned'],
  };
  return allowed[verdict].includes(level);
}

/** Which of the kept messages that a level does not need may be deleted for space. */
export function evictable(level: Level, pressure: Pressure): 'none' | 'expired' | 'all' {
  const { mode, fullness } = pressure;
  if (level === 'needed') return 'none';
  if (level === 'reserved') return mayLosePending(pressure) ? 'all' : 'none';
  if (mode === 'forced') return fullness >= Fullness.SHORT ? 'all' : 'none';
  if (fullness < Fullness.NEARLY_FULL) return 'none';
  return mode === 'unowed' && level === 'owed' ? 'all' : 'expired';
}
