import { ChurnSet } from '@batonmq/host/internals';
import { SYSTEM_PREFIX } from '@batonmq/message';
import type { MessageQueue } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Peer } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../core';
import { LockJournal } from './lock-journal';
import type { LockHolder } from './queue-locks';

const TOPIC = `${SYSTEM_PREFIX}QUEUE_LOCKS`;
const MAX_NAME = 512;
/** Snapshots have the names as JSON, in which a control character takes six. */
const isTooLong = (name: string): boolean => name.length > MAX_NAME || JSON.stringify(name).length - 2 > MAX_NAME;
/** The broker name of a static topic's queues. @source MixAll.LOGICAL_QUEUE_MOCK_BROKER_PREFIX */
const STATIC_BROKER = '__syslo__global__';
const MAX_STATIC_QUEUES = 4096;

interface Row extends MessageQueue, LockHolder {
  readonly group: string;
}

interface LockRequest {
  readonly group: string;
  readonly clientId: string;
  readonly queues: readonly MessageQueue[];
  readonly payer: Payer;
  /** See `QueueLocks.lock`. */
  readonly endsWith: Peer | undefined;
}

interface Grant {
  /** The queues that the client holds now. */
  readonly held: MessageQueue[];
  /** Whether it held all that it asked for until now. */
  readonly isRenewal: boolean;
}

/** Carries the queue locks of ordered pull consumers across restarts and failovers. */
export class ReplicatedLocks {
  private readonly journal: LockJournal<Row>;
  /** Keys whose last record names a holder. */
  private readonly logged = new ChurnSet<string>();
  private isRestored = false;
  private logEnd = 0;

  constructor(private readonly core: BrokerCore) {
    const maintain = (): void => void (this.restore() && core.locks.expire());
    this.journal = new LockJournal(core, { name: 'queue-locks', topic: TOPIC, maintain });
    core.locks.onChange((group, queue, holder) => this.log(group, queue, holder));
    // Deferred, because a release is logged and deletion listeners must not write.
    core.topics.onDeleted((topic) => void core.host.timers.after(0, () => core.locks.removeTopic(topic)));
  }

  lead(): void {
    this.follow();
  }

  follow(): void {
    this.core.locks.clear();
    this.logged.clear();
    this.isRestored = false;
    this.logEnd = 0;
  }

  /**
   * Resolves once every possible next master knows of the locks.
   * @throws RequestRejected SYSTEM_BUSY
   */
  async lock({ group, clientId, queues, payer, endsWith }: LockRequest): Promise<Grant> {
    const { locks, acks, config, store } = this.core;
    if (!this.restore()) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, 'the queue locks are being restored; retry');
    }
    const endBefore = this.logEnd;
    const isRenewal = queues.every((queue) => locks.holderOf(group, queue) === clientId);
    const held = locks.lock(group, clientId, queues, payer, endsWith);
    // A renewal needs one replicated record too, or an isolated master would renew locks that its successor gives away.
    if (config.enableControllerMode) {
      for (const queue of held) if (this.logEnd === endBefore) this.log(group, queue, { clientId, user: payer.user });
    }
    if (this.logEnd <= store.dispatchedOffset()) return { held, isRenewal };
    // Consumers keep running while there are too few replicas for writes.
    const awaitsReplicas = config.enableControllerMode && acks.rejection() === undefined;
    return new Promise((resolve, reject) =>
      acks.whenSafe(this.logEnd, awaitsReplicas, ({ code, remark }) => {
        if (code === ResponseCode.SUCCESS) resolve({ held, isRenewal });
        else reject(new RequestRejected(ResponseCode.SYSTEM_BUSY, `the queue locks are not confirmed: ${remark}`));
      }),
    );
  }

  unlock(group: string, clientId: string, queues: readonly MessageQueue[]): void {
    if (this.restore()) this.core.locks.unlock(group, clientId, queues);
  }

  /** @returns whether this broker is master and has taken over the locks of earlier masters */
  private restore(): boolean {
    if (this.isRestored) return true;
    if (!this.journal.isLeading) return false;
    for (const [key, row] of this.journal.rows) {
      this.core.locks.inherit(row.group, row, row);
      this.logged.add(key);
    }
    this.isRestored = true;
    return true;
  }

  private log(group: string, { topic, brokerName, queueId }: MessageQueue, holder: LockHolder | undefined): void {
    if (!this.isRestored || isTooLong(group)) return;
    const key = `${topic}@${brokerName}@${queueId}@${group}`;
    if (holder === undefined) {
      if (this.logged.delete(key)) this.journal.append(key, null);
      return;
    }
    // Made-up queues and names must not let a consumer fill the log.
    const { config, topics } = this.core;
    const localQueues = topics.get(topic)?.readQueueNums ?? 0;
    const queueCount =
      brokerName === config.brokerName
        ? localQueues
        : brokerName === STATIC_BROKER && localQueues > 0
          ? MAX_STATIC_QUEUES
          : 0;
    const { clientId, user } = holder;
    if (queueId < 0 || queueId >= queueCount || isTooLong(clientId)) return;
    const end = this.journal.append(key, { topic, brokerName, queueId, group, clientId, user });
    // On a full disk the lock is held in memory only, so that consumers keep running.
    if (typeof end === 'string') return;
    this.logged.add(key);
    this.logEnd = end;
  }
}
