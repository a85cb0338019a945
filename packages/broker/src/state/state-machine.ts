import type { MessageInput } from '@batonmq/broker-store';
import type { Scope } from '@batonmq/host';
import type { StoredMessage } from '@batonmq/message';

/**
 * State that every replica derives from the commit log. The runtime reads the log for it, saves and verifies its
 * snapshots, and handles truncation, promotion, retention and admission (docs/architecture.md, "Derived state").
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
  /** Applies a confirmed record, in log order. If it throws a HostError it is called again; otherwise that record is skipped. */
  apply?(record: StoredMessage, progress: Progress | undefined): void;
  /** Discards what confirmed progress covers. It can precede records that it covers, which `apply` must then ignore. */
  advance?(progress: Progress, previous: Progress | undefined): void;
  /** Must not share anything that `apply` changes later. */
  snapshot?(): Snapshot;
  /**
   * Replaces the state.
   * @param snapshot undefined to start empty; the log is then replayed from `replayFrom`
   * @throws StoreError STORE_CORRUPT to start empty instead
   */
  restore?(snapshot: Snapshot | undefined, progress: Progress | undefined): void;
  /** The commit log offset below which `progress` covers all inputs. Default: 0. */
  replayFrom?(progress: Progress): number;
  /** The commit log offset of the oldest record with outstanding work; Infinity if there is none. Retention keeps it. */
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
  /** Whether only records made by `systemRecord` count. A Java master lets clients write to any topic. */
  readonly isSystem?: boolean;
}

/** The files of a state machine. They need no recovery of their own: if they do not match the snapshot, they are rebuilt. */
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

/** The master's part of a state machine. It holds all unconfirmed state, and is discarded with the role. */
export interface Leader<Progress = never> {
  /** When a step replaces it by another value, that is appended to the log after the step's outputs. */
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
   * Whether an earlier master appended this output, but not the record that would say so. Outputs are identified by
   * their queue and their `preparedTransactionOffset` (see `originMarkOf`).
   */
  isInherited(output: MessageInput): boolean;
}

/** Translates between progress and what Java brokers, which write no progress records, keep in files and poll. */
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
}
