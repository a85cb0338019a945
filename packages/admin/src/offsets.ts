import type { MessageQueue } from '@batonmq/client/internals';
import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminApis } from './admin-apis';
import type { BrokerSelector } from './cluster';
import { mapLimited } from './concurrency';
import type { QueueProgress } from './groups';
import { lagOf } from './lag';
import { changeEach } from './change-each';

/** A validated change of offsets, which can be shown for confirmation. Nothing changes until `apply`. */
export interface ResetPlan<Result> {
  /** Current lag in messages; for a clone, that of the source group. */
  readonly lag: number;
  readonly queueCount: number;
  /** Not atomic across brokers. If it rejects, plan and apply again. */
  apply(): Promise<Result>;
}

/** A queue's offsets, and the consumer offset after a reset. */
export interface QueueReset extends QueueProgress {
  readonly resetOffset: number;
}

const planOf = <Result>(queues: readonly QueueProgress[], apply: () => Promise<Result>): ResetPlan<Result> => ({
  lag: lagOf(queues),
  queueCount: queues.length,
  apply,
});

/**
 * Changes a group's offsets on all masters of a topic. Methods reject with ClientError NO_ROUTE for an unknown topic.
 */
export class OffsetAdmin {
  constructor(private readonly admin: AdminApis) {}

  /**
   * Plans a server-side reset, for an online or offline group. Its result is the new offset of each queue.
   * @param to a store time in epoch ms, or 'end' to skip the backlog
   */
  async planReset(
    group: string,
    topic: string,
    to: number | 'end',
    selector: BrokerSelector = {},
  ): Promise<ResetPlan<(MessageQueue & { offset: number })[]>> {
    const { groups, topics } = this.admin;
    const masters = await topics.masters(topic, selector);
    const { queues } = await groups.offsetsIn(group, topic, selector);
    return planOf(queues, async () =>
      (await changeEach(masters, ({ address }) => groups.reset(address, group, topic, to))).flat(),
    );
  }

  /** Lists the offset that `planReset` would give each queue now. Changes nothing. */
  async previewReset(group: string, topic: string, to: number | 'end'): Promise<QueueReset[]> {
    const { groups, messages, topics } = this.admin;
    await topics.masters(topic);
    const { queues } = await groups.offsetsIn(group, topic);
    return mapLimited(queues, async (queue) => ({
      ...queue,
      resetOffset: to === 'end' ? queue.brokerOffset : await messages.offsetAt(queue, to),
    }));
  }

  /**
   * Plans a reset by committing offsets, for brokers without server-side reset.
   * @param timestamp a store time in epoch ms
   * @throws ClientError REQUEST_FAILED if a consumer is online
   */
  async planOfflineReset(
    group: string,
    topic: string,
    timestamp: number,
    selector: BrokerSelector = {},
  ): Promise<ResetPlan<QueueReset[]>> {
    const { groups, messages, topics } = this.admin;
    const online = (await groups.connection(group))?.connectionSet.length ?? 0;
    if (online > 0) {
      throw new ClientError(
        'REQUEST_FAILED',
        `${online} members of ${group} are online and would overwrite the offsets`,
        {
          hint: 'stop them, or use resetOffsetByTime',
        },
      );
    }

    const progress = await groups.progress(group, topic, selector);
    const queues = progress.queues.filter((queue) => queue.topic === topic);
    const rows = await Promise.all(
      queues.map(async (queue) => ({ ...queue, resetOffset: await messages.offsetAt(queue, timestamp) })),
    );

    const masters = await topics.masters(topic, selector);
    return planOf(queues, async () => {
      await changeEach(masters, async ({ address, brokerName }) => {
        for (const row of rows) {
          if (row.brokerName === brokerName || brokerName === '') {
            await groups.commit(address, group, row, row.resetOffset);
          }
        }
      });
      return rows;
    });
  }

  /**
   * Plans overwriting the offsets of the group `to` with those of `from`.
   * @throws ClientError NOT_FOUND if `from` has none
   */
  async planClone(from: string, to: string, topic: string): Promise<ResetPlan<void>> {
    const { brokers, groups, topics } = this.admin;
    const { queues } = await groups.offsetsIn(from, topic);
    if (queues.length === 0) throw new ClientError('NOT_FOUND', `the group ${from} has no offsets in ${topic}`);
    const masters = await topics.masters(topic);
    return planOf(queues, async () => {
      await changeEach(masters, async ({ address, brokerName }) => {
        try {
          await brokers.cloneOffsets(address, from, to, topic, true);
        } catch (error) {
          if (responseCodeOf(error) !== ResponseCode.REQUEST_CODE_NOT_SUPPORTED) throw error;
          for (const queue of queues) {
            if (queue.brokerName === brokerName) await groups.commit(address, to, queue, queue.consumerOffset);
          }
        }
      });
    });
  }
}
