import type { MessageFilter, MessageInput, MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import type { MetricRegistry } from '@batonmq/metrics';
import type { RequestRouter, Response } from '@batonmq/remoting';
import type { SubscriptionGroup } from './core/groups/subscription-groups';
import type { MetadataChange, RowChange } from './core/metadata/metadata-table';
import type { OffsetReset } from './core/offsets/consumer-offsets';
import type { PutMessageHook } from './core/write/put-hooks';
import type { BrokerRole } from './core/role/role';
import type { TopicConfig } from './core/topics/topic-config';
import type { ReservedTopic } from './core/topics/topic-table';
import type { StateHandle } from './state/derived-state';
import type { Leader, StateMachine } from './state/state-machine';

/**
 * What a capability may use of its broker. Register with the extension points while the capability is built; read and
 * write only after the `start` hook has been called.
 */
export interface CapabilityContext {
  /** Time, timers, randomness, files, network and the log. */
  readonly host: Host;
  /** Updated in place on every role change. */
  readonly role: Readonly<Pick<BrokerRole, 'current' | 'isMaster' | 'epoch' | 'masterAddress'>>;
  /** Reads confirmed messages; see also `readQueue`. Write with `internalProducer`, or from a state machine. */
  readonly store: Pick<MessageStore, 'minOffsetInQueue' | 'maxOffsetInQueue' | 'logOffsetOf' | 'offsetByTime' | 'read'>;
  readonly topics: {
    readonly size: number;
    get(name: string): TopicConfig | undefined;
    /** Declares system topics, which clients cannot create, update or delete. */
    reserve(...topics: readonly ReservedTopic[]): void;
    /**
     * Adds a listener for confirmed deletions, on every replica. It must be idempotent and must not write to the log.
     * Records below the commit log offset `logOffset` belong to the deleted topic.
     */
    onDeleted(listener: (name: string, logOffset: number) => void): void;
  };
  /** The consumer groups. */
  readonly groups: {
    get(name: string): SubscriptionGroup | undefined;
    /** Like `topics.onDeleted`. */
    onDeleted(listener: (name: string, logOffset: number) => void): void;
  };
  /** The consumer offsets. */
  readonly offsets: {
    /** The queue offset of the group's next message; undefined if it has committed none. */
    query(topic: string, group: string, queueId: number): number | undefined;
    /** Adds a listener that is called after an operator has moved an offset. */
    onReset(listener: (reset: OffsetReset) => void): void;
  };
  /** Handlers of the requests that the capability declares, and interceptors that run before all handlers. */
  readonly requests: Pick<RequestRouter, 'handle' | 'intercept'>;
  readonly putHooks: {
    /**
     * Adds a kind of message that is stored elsewhere first, as timer messages are. Only the first hook that redirects
     * a message runs. To validate or observe messages, use a `SendMessageHook` instead.
     */
    add(hook: PutMessageHook): void;
  };
  readonly internalProducer: {
    /** Stores a message, and resolves to the response that a send would get. Runs no put hook. */
    send(message: MessageInput): Promise<Response>;
  };
  readonly metadata: {
    /**
     * Adds a table of JSON rows that is replicated through the commit log, and saved in `config/<fileName>`.
     * @param definition `name` identifies the table in the log and must never change; `parse` must be deterministic
     * @throws BrokerError BAD_CONFIG if the name is taken
     */
    journaledTable<V>(
      fileName: string,
      definition: { readonly name: string; parse(json: unknown, key: string): V },
    ): CapabilityTable<V>;
  };
  readonly metadataLog: {
    /**
     * Changes tables atomically, on the master. Resolves when every member of the SyncStateSet has the change.
     * @throws RequestRejected SYSTEM_ERROR; the change may still take effect, and is safe to repeat
     */
    commit(changes: readonly MetadataChange[]): Promise<void>;
  };
  readonly state: {
    /**
     * Adds state that is derived from the log, and work that only the master does (docs/internals/architecture.md,
     * "Derived state").
     * @throws BrokerError BAD_CONFIG if the name is taken or not in kebab case
     */
    add<Progress = never, Snapshot = undefined, L extends Leader<Progress> = Leader<Progress>>(
      machine: StateMachine<Progress, Snapshot, L>,
    ): StateHandle<Progress, L>;
  };
  readonly filters: {
    /**
     * Adds an expression type for subscriptions.
     * @param compile returns undefined if every message matches; throws RequestRejected for an invalid expression
     */
    add(expressionType: string, compile: (expression: string | undefined) => MessageFilter | undefined): void;
  };
  /** Adds metrics to those that the broker exports. */
  readonly metrics: Pick<MetricRegistry, 'add'>;
  readonly runtimeInfo: {
    /** Adds entries to `mqadmin brokerStatus`. `source` is called for each request. */
    add(source: () => Readonly<Record<string, string>>): void;
  };
}

/** A key-value table with the same confirmed rows on every replica. */
export interface CapabilityTable<V> {
  readonly confirmed: ReadonlyMap<string, V>;
  /** The row as of the end of the log: on the master, this includes unconfirmed changes. */
  get(key: string): V | undefined;
  /** Describes a change for `metadataLog.commit`. Undefined deletes the row. */
  change(key: string, value: V | undefined): MetadataChange;
  /** Adds a listener for confirmed changes. It runs on every replica, in log order, and must not write to the log. */
  onChange(listener: (change: RowChange<V>) => void): void;
}

/** Leaves out the core's other components, so that JavaScript cannot come to depend on them either. */
export function contextOf(core: CapabilityContext): CapabilityContext {
  const { host, role, store, topics, groups, offsets, requests, putHooks } = core;
  const { internalProducer, metadata, metadataLog, state, filters, metrics, runtimeInfo } = core;
  return {
    host,
    role,
    store,
    topics,
    groups,
    offsets,
    requests,
    putHooks,
    internalProducer,
    metadata,
    metadataLog,
    state,
    filters,
    metrics,
    runtimeInfo,
  };
}
