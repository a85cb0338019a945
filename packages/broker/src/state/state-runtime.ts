/**
 * The runtime for state that brokers derive from the commit log, such as pending timers, open transactions and pop
 * checkpoints (docs/decisions/0009).
 *
 * The problem. A master does background work on such state: it reads an input record, such as a timer message, and
 * later appends an output, such as the delivered copy. It must also remember how far it has come. If that progress were
 * kept in a file beside the log, a power loss, a truncation or a failover could leave the two inconsistent. Progress
 * that is ahead of the log loses messages, and progress that is behind the log repeats them.
 *
 * The rule. Progress is itself a record in the log, and is appended after the outputs that it covers. Any prefix of the
 * log that has a progress record therefore has those outputs too. Every replica applies the same confirmed records in
 * the same order, so a slave has the master's state when it is promoted. A snapshot only shortens the replay.
 *
 * A feature implements `StateMachine`, and this folder does the rest:
 *
 * - `StateRuntime` (this file) connects all states to the store, to retention and to the broker's role.
 * - `DerivedState` runs one state machine: it schedules the work, and rebuilds the state after a truncation or damage.
 * - `LogApplier` passes confirmed records to the machine, on every replica.
 * - `Leadership` runs the machine's background work on the master, and appends its outputs and progress.
 * - `Snapshots` saves the state, and checks at the next start that the snapshot still matches the log.
 * - `JavaProgress` takes over the progress of a Java master, which writes no progress records.
 * - `LongLivedState` is the smaller contract for state that the log cannot rebuild, such as the table of topics.
 */
import { StoreError, type MessageStore } from '@batonmq/broker-store';
import { NotCached } from '@batonmq/broker-store/internals';
import { errorFields, type Host, type Lifecycle, type Scope } from '@batonmq/host';
import type { Admission } from '../core/admission/admission';
import type { Checkpointer } from '../core/storage/checkpointer';
import type { TopicTable } from '../core/topics/topic-table';
import type { AckWaiter } from '../core/write/ack-waiter';
import { BrokerError } from '../errors';
import { DerivedState, type StateHandle } from './derived-state';
import { JavaProgress } from './java-progress';
import { InputReader, type LongLivedState } from './long-lived-state';
import type { Leader, StateMachine } from './state-machine';

/** How long a stop waits for the last records to be dispatched. Later ones are applied by the next start. */
const FINAL_DISPATCH_MS = 1000;

interface StateRuntimeDeps {
  readonly host: Host;
  readonly store: MessageStore;
  readonly acks: Pick<AckWaiter, 'rejection'>;
  readonly replication: { epochAt(offset: number): number } | undefined;
  readonly topics: Pick<TopicTable, 'reserve'>;
  readonly admission: Pick<Admission, 'addReader' | 'recheckReaders'>;
  readonly metadataSync: {
    pollJavaMaster(code: number | undefined, take: (body: Buffer | undefined, logEnd: number) => void): void;
    forgetProgress(): void;
  };
  readonly checkpointer: Pick<Checkpointer, 'add'>;
}

type AnyState = DerivedState<unknown, unknown, Leader<unknown>>;

/** What operators read for the name of a state, such as `timer messages`. */
export const holdNameOf = (stateName: string): string => stateName.replaceAll('-', ' ');

/** Connects all state machines to the store, the broker's role and the replica group. */
export class StateRuntime implements Lifecycle {
  private readonly states = new Map<string, AnyState>();
  private readonly longLived = new Map<string, LongLivedState>();
  private readonly readers: InputReader[] = [];
  /** By topic. */
  private readonly listeners = new Map<string, (() => void)[]>();
  private readonly fromJava: JavaProgress<unknown>[] = [];

  /** @param directory where snapshots are kept */
  constructor(
    private readonly deps: StateRuntimeDeps,
    private readonly directory: string,
  ) {
    const { store } = deps;
    store.onArrival((topic) => {
      const listeners = this.listeners.get(topic);
      if (listeners !== undefined) for (const listener of listeners) listener();
    });
    store.beforeTruncate((offset) => {
      for (const state of this.states.values()) if (state.beforeTruncate(offset)) deps.metadataSync.forgetProgress();
    });
    store.onTruncate(() => deps.admission.recheckReaders());
  }

  /**
   * Adds a state machine. Call it while the capability is built.
   * @throws BrokerError BAD_CONFIG if the name is taken or not in kebab case
   */
  add<Progress = never, Snapshot = undefined, L extends Leader<Progress> = Leader<Progress>>(
    machine: StateMachine<Progress, Snapshot, L>,
  ): StateHandle<Progress, L> {
    const { host, store, acks, replication, topics, admission, metadataSync, checkpointer } = this.deps;
    const { name, java } = machine;
    this.checkName(name);

    const { directory } = this;
    const epochAt = (offset: number): number => replication?.epochAt(offset) ?? 0;
    const state = new DerivedState({ host, store, acks, directory, epochAt }, machine);
    this.states.set(name, state as unknown as AnyState);

    for (const topic of state.topics) this.listen(topic, () => state.arrived(topic));
    for (const topicName of state.systemTopics) topics.reserve({ topicName, closed: true });
    store.retention.hold({
      name: holdNameOf(name),
      offset: () => state.neededFrom(),
      refresh: (logOffset) => state.releaseBelow(logOffset),
      yieldsToFullDisk: true,
      isForDelivery: machine.neededFrom !== undefined,
    });

    admission.addReader(holdNameOf(name), () => state.isBehind());
    checkpointer.add(() => state.save());
    if (java?.importPolled !== undefined) {
      const fromJava = new JavaProgress(store, java, state);
      this.fromJava.push(fromJava as JavaProgress<unknown>);
      metadataSync.pollJavaMaster(java.requestCode, (body, logEnd) => fromJava.offer(body, logEnd));
    }
    return state;
  }

  /**
   * Adds state that outlives the log. Call it while the capability is built.
   * @returns the reader of its input, which runs by itself whenever a record is dispatched
   * @throws BrokerError BAD_CONFIG if the name is taken or not in kebab case
   */
  addLongLived(state: LongLivedState & Required<Pick<LongLivedState, 'input'>>): InputReader;
  addLongLived(state: LongLivedState): void;
  addLongLived(state: LongLivedState): InputReader | undefined {
    const { host, store, admission } = this.deps;
    const { input, yieldsToFullDisk = false, yieldsToForcedCleaning = false } = state;
    this.checkName(state.name);
    this.longLived.set(state.name, state);

    const name = holdNameOf(state.name);
    const reader = input && new InputReader({ store, log: host.log, timers: host.timers }, input);
    if (input !== undefined) this.listen(input.topic, () => reader?.catchUp());
    if (reader !== undefined) this.readers.push(reader);

    const rewind = (offset: number): void => {
      reader?.restart();
      state.rewind?.(offset);
    };
    store.beforeTruncate(rewind);
    // Rewind again afterwards. The truncation is asynchronous, and a read during it may have applied records that are
    // now gone.
    store.onTruncate(rewind);

    const offset = (): number => {
      try {
        return Math.min(state.neededFrom?.() ?? Infinity, reader?.nextOffset ?? Infinity);
      } catch (error) {
        if (error instanceof NotCached) throw error;
        host.log.error({ state: state.name, ...errorFields(error) }, 'failed to read the log; keeping expired files');
        return 0;
      }
    };

    store.retention.hold({ name, offset, refresh: state.refresh, yieldsToFullDisk, yieldsToForcedCleaning });
    if (state.isBehind !== undefined) admission.addReader(name, () => state.isBehind?.() === true);
    return reader;
  }

  /** The runtime info about long replays: the number of unapplied records of each such state. */
  replays(): Record<string, string> {
    const replaying = [...this.states].filter(([, { replay }]) => replay.remainingRecords > 0);
    return Object.fromEntries(
      replaying.map(([name, { replay }]) => [`replayBacklog_${name}`, String(replay.remainingRecords)]),
    );
  }

  /** The digests of the states that have applied the whole dispatched log, by name. Replicas agree on them. */
  digests(): Map<string, number> {
    const digests = new Map<string, number>();
    for (const [name, state] of [...this.states, ...this.longLived]) {
      try {
        const digest = state.digest?.();
        if (digest !== undefined) digests.set(name, digest);
      } catch (error) {
        // A state cannot compute its digest while a record that it needs is damaged. Leave that state out.
        if (!(error instanceof StoreError)) throw error;
      }
    }
    return digests;
  }

  /**
   * Takes over the progress in RocketMQ's files. Call it if a Java broker has used the store last, and before anything
   * erases the evidence of that. After a crash in between, the next start would trust snapshots that predate the Java
   * broker's work.
   * @throws HostError; BrokerError METADATA_UNREADABLE
   */
  async importFiles(): Promise<void> {
    for (const state of this.states.values()) await state.importFiles();
  }

  /** Call once the store is running. @throws HostError */
  async start(): Promise<void> {
    // A reader normally runs when a record is dispatched. If that run fails and no further record arrives, only this
    // periodic call applies the record.
    for (const reader of this.readers) this.deps.checkpointer.add(() => reader.catchUp());
    for (const state of this.states.values()) state.start();
  }

  /** Call before the store stops. */
  async stop(): Promise<void> {
    const { host, store } = this.deps;
    // Apply the last progress records before the final export. A Java broker that starts on this store reads only the
    // exported files, and would repeat the outputs that they do not cover.
    await new Promise<void>((resolve) => {
      const cancel = host.timers.after(FINAL_DISPATCH_MS, resolve);
      const dispatched = store.log.sync().then(() => store.whenDispatched(store.log.confirmedEnd()));
      void dispatched.then(resolve, () => resolve()).finally(cancel);
    });
    for (const reader of this.readers) reader.stop();
    await Promise.all([...this.states.values()].map((state) => state.stop()));
  }

  /** Starts the background work of all state machines. This broker is master until `scope` ends. */
  lead(scope: Scope): void {
    for (const fromJava of this.fromJava) fromJava.finish(this.deps.store.log.maxOffset());
    for (const state of this.states.values()) state.lead(scope);
  }

  /** Call when another broker has become master. */
  follow(): void {
    for (const fromJava of this.fromJava) fromJava.finish(this.deps.store.dispatchedOffset());
  }

  private listen(topic: string, listener: () => void): void {
    this.listeners.set(topic, [...(this.listeners.get(topic) ?? []), listener]);
  }

  private checkName(name: string): void {
    if (this.states.has(name) || this.longLived.has(name) || !/^[a-z][a-z0-9-]{0,63}$/.test(name)) {
      throw new BrokerError('BAD_CONFIG', `expected a unique name of a state in kebab case, found "${name}"`);
    }
  }
}
