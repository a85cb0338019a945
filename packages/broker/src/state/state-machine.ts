import type { MessageInput } from '@batonmq/broker-store';
import type { Clock, Scope } from '@batonmq/host';
import type { StoredMessage } from '@batonmq/message';

/**
 * State that every replica derives from the commit log. The runtime reads the log for it, saves and verifies its
 * snapshots, and handles truncation, promotion, retention and admission (docs/internals/architecture.md, "Derived
 * state").
 *
 * Everything but `lead` and `java` must be deterministic: no clock, no randomness, no writes to the log.
 *
 * @typeParam Progress JSON that says how far the master's work is done. Each value replaces all earlier ones.
 * @typeParam Snapshot JSON of what `apply` has accumulated
 * @source Kafka's CoordinatorShard, Redpanda's persisted_stm
 */
export interface StateMachine<Progress = never, Snapshot = undefined, L extends Leader<Progress> = Leader<Progress>> {
  /** In kebab case. Names the snapshot file and the topic of the progress records. */
  readonly name: string;
  /** The topics whose queue 0 `apply` receives. */
  readonly inputs?: readonly Input[];
  /**
   * Applies a confirmed record. Records arrive in log order.
   *
   * After a HostError or StoreError, which concern only this replica's disk, the same record is passed again. After any
   * other error the record is skipped, because it would fail on every replica and stop all of them.
   */
  apply?(record: StoredMessage, progress: Progress | undefined): void;
  /**
   * Called with each confirmed progress record. Discards the state of the inputs that `progress` marks as done.
   *
   * Progress may arrive before the inputs that it marks as done, for example when the state is rebuilt from the last
   * progress record. `apply` must skip those inputs.
   */
  advance?(progress: Progress, previous: Progress | undefined): void;
  /**
   * Returns a copy of the state. The copy is written to disk later, so it must not share any object that `apply` or
   * `advance` changes.
   */
  snapshot?(): Snapshot;
  /**
   * Replaces the state.
   * @param snapshot undefined to start empty; the log is then replayed from `replayFrom`
   * @throws StoreError STORE_CORRUPT to start empty instead
   */
  restore?(snapshot: Snapshot | undefined, progress: Progress | undefined): void;
  /** The commit log offset below which `progress` covers all inputs. Default: 0. */
  replayFrom?(progress: Progress): number;
  /**
   * The commit log offset of the oldest record with outstanding work; Infinity if there is none. Retention keeps it.
   */
  neededFrom?(progress: Progress | undefined): number;
  /** For state that is kept in files instead of the snapshot. */
  readonly files?: StateFiles<Progress>;
  /** Called on the master once the log of all earlier masters is applied. */
  lead?(log: LeaderLog, progress: Progress | undefined): L;
  readonly java?: JavaAdapter<Progress>;
}

/** A topic that a state machine reads. */
export interface Input {
  readonly topic: string;
  /**
   * Set it if only the broker writes this topic. Records that `systemRecord` did not make are then ignored. A Java
   * master lets clients write to any topic, so a client could otherwise forge state.
   */
  readonly isSystem?: boolean;
}

/**
 * The files of a state machine that is too large for a snapshot. The files need no crash recovery of their own: if
 * their digest differs from the one in the snapshot, the runtime rebuilds the state from the log.
 */
export interface StateFiles<Progress> {
  /** Makes the files durable as far as the last snapshot refers to them. @throws HostError */
  sync(): Promise<void>;
  /** A hash of the state that is the same on all replicas. Replaces the hash of the snapshot. @throws HostError */
  digest(progress: Progress | undefined): number;
  /**
   * Does a bounded part of the work that `advance` has left. It must not change the digest.
   * @returns whether more remains
   * @throws StoreError STORE_CORRUPT; HostError
   */
  cleanUp?(): boolean;
  close(): void;
}

/** The time of a step, in milliseconds. */
export interface Now {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

export const nowOf = (clock: Clock): Now => ({ wallMs: clock.wallMs(), monotonicMs: clock.monotonicMs() });

/**
 * The master's part of a state machine. Keep everything that depends on unconfirmed records here, because a failover
 * may truncate those records. The leader is discarded when the broker stops being master.
 */
export interface Leader<Progress = never> {
  /**
   * How far the work is done. When a step assigns another object or value, the runtime appends it to the log after that
   * step's outputs. A change inside the same object is not noticed.
   */
  progress?: Progress | undefined;
  /**
   * Does a bounded amount of work. Also called after new inputs.
   * @returns the milliseconds until the next step
   * @throws StoreError STORE_CORRUPT to rebuild the state from the log; after any other error, the step is repeated
   */
  step(now: Now): number;
}

/** `rejected`: the store takes no writes now, so try again later. `illegal`: it will never take this message. */
export type PutOutcome = 'stored' | 'rejected' | 'illegal';

/** A leader's view of the commit log. Offsets are in bytes. */
export interface LeaderLog {
  /** Ends when the leader is discarded. */
  readonly scope: Scope;
  /** The end of the log that earlier masters and processes wrote. */
  readonly inheritedEnd: number;
  /** Whether the inherited progress is a Java broker's, which can lag its outputs by seconds. */
  readonly inheritsFromJava: boolean;
  /** The end of the log, confirmed or not. */
  readonly end: number;
  /** All inputs below this offset are applied. */
  readonly appliedOffset: number;
  /** False once this step has put as much as a step should. */
  readonly hasBudget: boolean;
  /** The current time, also between steps. A leader has no clock of its own. */
  now(): Now;
  /** Appends an output, unless `isInherited` finds it. */
  put(output: MessageInput): PutOutcome;
  /**
   * Whether an earlier master has already appended this output. That happens if the earlier master failed between a
   * step's outputs and its progress record, so that the new leader repeats the step. Outputs are identified by their
   * queue and their `preparedTransactionOffset` (see `originMarkOf`).
   */
  isInherited(output: MessageInput): boolean;
}

/**
 * Translates progress to and from RocketMQ's formats. Java brokers write no progress records: they keep their progress
 * in files, which their slaves poll. Without this translation, a change between the two implementations would repeat or
 * skip work.
 */
export interface JavaAdapter<Progress> {
  /** The request with which a slave polls. Omit it if the progress is among the consumer offsets. */
  readonly requestCode?: number;
  /** @param body of the Java master's response */
  importPolled?(body: Buffer | undefined, current: Progress | undefined): Progress | undefined;
  /** Reads the files of a store that a Java broker used last. */
  importFiles(): Progress | undefined;
  /**
   * Captures the present state for RocketMQ's files.
   * @param appliedOffset the commit log offset below which all inputs are applied
   * @returns a function that writes them; it is called once that state is durable
   */
  prepareExport(progress: Progress | undefined, appliedOffset: number): () => void | Promise<void>;
  /**
   * Durably makes RocketMQ's files independent of the machine's own `files`, which were damaged and are about to be
   * rebuilt.
   */
  withdrawExport?(): Promise<void>;
}
