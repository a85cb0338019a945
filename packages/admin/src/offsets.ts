import type { MessageQueue } from '@batonmq/client/internals';
import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import type { AdminApis } from './admin-apis';
import type { BrokerLocation, BrokerSelector } from './cluster';
import { mapLimited } from './concurrency';
import type { QueueProgress } from './groups';
import { lagOf } from './lag';
import { checkLiteTopicFound, resetLiteAt } from './lite-reset';
import { changeEach } from './change-each';
import { checkResettable, previewAt, type QueueReset, type ResetRequest, type ResetTarget } from './reset-preview';
import { mayHave } from './may-have';

/** A validated change of offsets, which can be shown for confirmation. Nothing changes until `apply`. */
export interface ResetPlan<Result> {
  /** Current lag in messages; for a clone, that of the source group. */
  readonly lag: number;
  readonly queueCount: number;
  /** Not atomic across brokers. If it rejects, plan and apply again. */
  apply(): Promise<Result>;
}

/** A plan that moves the offsets of a group. The numbers are those at the time of planning. */
export interface MovePlan<Result> extends ResetPlan<Result> {
  readonly queues: readonly QueueReset[];
  /** The messages that the group gets again. */
  readonly replayed: number;
  /** See {@link QueueReset.refetched}. */
  readonly refetched: number;
  /** The stored messages that the group has not consumed, and no longer gets. */
  readonly skipped: number;
}

/** Selects the masters of a reset, and optionally one queue at each, or one lite topic of a lite group. */
export interface ResetSelector extends BrokerSelector {
  readonly queueId?: number | undefined;
  readonly liteTopic?: string | undefined;
}

/** What a reset does at one master. */
interface Step {
  readonly address: string;
  readonly brokerName: string;
  readonly isLite: boolean;
  readonly queues: readonly QueueReset[];
}

const planOf = <Result>(queues: readonly QueueProgress[], apply: () => Promise<Result>): ResetPlan<Result> => ({
  lag: lagOf(queues),
  queueCount: queues.length,
  apply,
});

const movePlanOf = <Result>(queues: readonly QueueReset[], apply: () => Promise<Result>): MovePlan<Result> => ({
  ...planOf(queues, apply),
  queues,
  replayed: queues.reduce((sum, { replayed }) => sum + replayed, 0),
  refetched: queues.reduce((sum, { refetched }) => sum + refetched, 0),
  skipped: queues.reduce((sum, { skipped }) => sum + skipped, 0),
});

/** A broker takes a negative or missing number for the end of all queues. @throws ClientError BAD_OPTION */
function checkNumbers(to: ResetTarget, queueId?: number, liteTopic?: string): void {
  if (typeof to === 'object' && (queueId ?? liteTopic) === undefined) {
    throw new ClientError('BAD_OPTION', 'an offset needs a queue or a lite topic');
  }
  const target = typeof to === 'object' ? { offset: to.offset } : { time: to === 'end' ? 0 : to };
  for (const [name, value] of Object.entries({ ...target, queue: queueId ?? 0 })) {
    if (Number.isSafeInteger(value) && value >= 0) continue;
    throw new ClientError('BAD_OPTION', `expected a whole number from 0 as the ${name}, found ${value}`);
  }
}

/**
 * Changes a group's offsets on all masters of a topic. Methods reject with ClientError NO_ROUTE for an unknown topic.
 */
export class OffsetAdmin {
  constructor(private readonly admin: AdminApis) {}

  /**
   * Plans a server-side reset, for an online or offline group. Its result is the new offset of each queue.
   * @param to a store time in epoch ms, 'end' to skip the backlog, or with `queueId` or `liteTopic` an offset
   * @throws ClientError BAD_OPTION, NOT_FOUND or REQUEST_FAILED for a reset that one of the masters would reject
   */
  async planReset(
    group: string,
    topic: string,
    to: ResetTarget,
    { queueId, liteTopic, ...selector }: ResetSelector = {},
  ): Promise<MovePlan<(MessageQueue & { offset: number })[]>> {
    const { admin } = this;
    checkNumbers(to, queueId, liteTopic);
    const request = { group, topic, to, queueId, liteTopic };
    const change = Requests.InvokeBrokerToResetOffset.request({ group, topic, queueId: -1, timestamp: -1 });
    const steps = await mapLimited(await admin.topics.masters(topic, selector), async (selected) => {
      // A slave would forward the reset, but lacks the group's members and its latest offsets.
      const { brokerId, brokerName } = selected;
      const [master = selected] = brokerId === 0 ? [] : await admin.topics.masters(topic, { brokerName });
      return this.stepAt(master, request, change);
    });
    const rows = steps.flatMap(({ queues }) => queues);
    checkLiteTopicFound(request, rows);

    const resetAt = async (step: Step): Promise<(MessageQueue & { offset: number })[]> => {
      const { address, brokerName, queues } = step;
      if (step.isLite) {
        const moved = queues.length === 0 ? [] : await resetLiteAt(admin, step, request, false);
        return moved.map(({ resetOffset }) => ({ topic, brokerName, queueId: 0, offset: resetOffset }));
      }
      const isOneQueue = queueId !== undefined || typeof to === 'object';
      const [only] = queues as [QueueReset];
      return admin.groups.reset(
        address,
        group,
        topic,
        isOneQueue ? { queueId: only.queueId, offset: only.resetOffset } : to,
      );
    };
    return movePlanOf(rows, async () => (await changeEach(steps, resetAt)).flat());
  }

  /** Lists the offset that `planReset` would give each queue now. Changes nothing. */
  async previewReset(
    group: string,
    topic: string,
    to: number | 'end',
    selector: ResetSelector = {},
  ): Promise<QueueReset[]> {
    return [...(await this.planReset(group, topic, to, selector)).queues];
  }

  /**
   * Plans a reset by committing offsets, for brokers without server-side reset.
   * @param to a store time in epoch ms, or 'end'
   * @throws ClientError REQUEST_FAILED if a consumer is online
   */
  async planOfflineReset(
    group: string,
    topic: string,
    to: number | 'end',
    selector: BrokerSelector = {},
  ): Promise<MovePlan<QueueReset[]>> {
    const { groups, topics } = this.admin;
    checkNumbers(to);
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

    const masters = await topics.masters(topic, selector);
    const change = Requests.UpdateConsumerOffset.request({ consumerGroup: group, topic, queueId: 0, commitOffset: 0 });
    const steps = await mapLimited(masters, (master) => this.stepAt(master, { group, topic, to }, change));
    if (steps.some(({ isLite }) => isLite)) {
      throw new ClientError('REQUEST_FAILED', `${group} is a lite group and has no offsets by queue`, {
        hint: 'use resetOffsetByTime',
      });
    }
    const rows = steps.flatMap(({ queues }) => queues);
    return movePlanOf(rows, async () => {
      await changeEach(steps, ({ address, queues }) => this.commitAt(address, group, topic, queues));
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
    // Brokers report 0 for a group that they do not know. A deleted group may still have offsets.
    if (queues.every(({ consumerOffset }) => consumerOffset <= 0)) {
      const holders = await mayHave(masters, (address) => groups.findConfig(address, from));
      if (holders.length === 0) throw new ClientError('NOT_FOUND', `there is no group ${from}`);
    }
    const change = Requests.CloneGroupOffset.request({ srcGroup: from, destGroup: to, topic });
    await mapLimited(masters, ({ address }) => groups.checkPermitted(address, `cloning offsets to ${to}`, change));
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

  /** @param change needs the same permissions as the requests that would apply the step */
  private async stepAt(master: BrokerLocation, request: ResetRequest, change: OutgoingRequest): Promise<Step> {
    await this.admin.groups.checkPermitted(master.address, `resetting the offsets of ${request.group}`, change);
    const { address, brokerName } = master;
    const isLite = await checkResettable(this.admin, address, request.group);
    if (!isLite && request.liteTopic !== undefined) {
      throw new ClientError(
        'BAD_OPTION',
        `a lite topic needs a lite group, but ${request.group} is none at ${address}`,
      );
    }
    const queues = await (isLite
      ? resetLiteAt(this.admin, master, request, true)
      : previewAt(this.admin, master, request));
    return { address, brokerName, isLite, queues };
  }

  /** A broker ignores commits while a server-side reset waits for a consumer. Only another such reset replaces it. */
  private async commitAt(address: string, group: string, topic: string, queues: readonly QueueReset[]): Promise<void> {
    const { groups } = this.admin;
    for (const queue of queues) await groups.commit(address, group, queue, queue.resetOffset);

    const progress = await groups.offsetsAt(address, group, topic);
    const stored = new Map(progress.queues.map(({ queueId, consumerOffset }) => [queueId, consumerOffset]));
    for (const { queueId, resetOffset: offset } of queues) {
      if (stored.get(queueId) !== offset) await groups.reset(address, group, topic, { queueId, offset });
    }
  }
}
