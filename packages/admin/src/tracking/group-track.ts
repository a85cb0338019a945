import { BrokerOffsetStore, type MessageQueue } from '@batonmq/client/internals';
import { DLQ_PREFIX } from '@batonmq/message';
import { TOOLS_GROUP, Requests, type SubscriptionData, type ConsumerConnection } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { AdminRpc } from '../admin-rpc';
import { mapLimited } from '../concurrency';
import { isDenied, isUnsupported } from '../errors';
import { filterAccepts } from '../filter-accepts';
import { HOLDING_TOPICS } from '../held-messages';
import type { Reachability } from '../views/reachability';
import { isSameRecord, type Copies, type Copy } from './copies';
import { judgeOriginal, judgeRetry, type Audience, type Progress } from './judge';
import { because, type Whereabouts } from './whereabouts';

export interface TrackDeps {
  readonly admin: AdminApis;
  readonly rpc: AdminRpc;
  readonly reach: Reachability;
}

interface Members {
  readonly connection: ConsumerConnection | undefined;
  readonly subscriptions: readonly SubscriptionData[];
  /** The queues that they pull. They may pop the others. */
  readonly pulled: readonly MessageQueue[];
}

/** Gathers the evidence of what one group has done with a message that is in its topic. */
export class GroupTrack {
  constructor(
    private readonly deps: TrackDeps,
    private readonly copies: Copies,
    private readonly message: Copy,
    private readonly group: string,
  ) {}

  async read(): Promise<Whereabouts> {
    const { copies, message, group } = this;
    const members = await this.members();
    // A consumer stores a retry before it commits. The offset is therefore read first, or a message that fails between
    // the two requests would look consumed.
    const progress = await this.progressOf(message, members);
    const copy = await copies.latestOf(group, message);
    if (copy === undefined) return judgeOriginal(progress, await this.audienceOf(members));
    if (!isInRetryTopic(copy)) return this.unconsumed(copy);
    const retryProgress = await this.progressOf(copy, members);
    const latest = (await copies.latestOf(group, message)) ?? copy;
    return isSameRecord(latest, copy) ? judgeRetry(retryProgress, copy.attempt) : this.unconsumed(latest);
  }

  private async unconsumed(copy: Copy): Promise<Whereabouts> {
    const { storedIn, attempt, failureReason } = copy;
    if (storedIn.startsWith(DLQ_PREFIX)) {
      return because((await this.isHandled(copy)) ? 'dead-letter-handled' : 'dead-letter', { detail: failureReason });
    }
    if (isInRetryTopic(copy)) return because('retry-waiting', { attempt });
    return because('retry-scheduled', { attempt, dueMs: await this.copies.dueMsOf(copy) });
  }

  /** A letter that is redriven to its group, or passed over, has a later copy. */
  private async isHandled({ storedIn: topic, address, brokerName, queueId, queueOffset }: Copy): Promise<boolean> {
    const cursor = new BrokerOffsetStore(this.deps.rpc.session, TOOLS_GROUP);
    const handled = await cursor
      .load(address, { topic, brokerName, queueId })
      .catch((error: unknown) => (isDenied(error) ? undefined : Promise.reject(error)));
    return handled !== undefined && handled > queueOffset;
  }

  /** Each member is asked, because a broker keeps only one subscription per group and topic. */
  private async members(): Promise<Members> {
    const { admin, reach } = this.deps;
    const { address, topic } = this.message;
    const connection = await admin.groups.connectionAt(address, this.group);
    const reports = await Promise.all(
      (connection?.connectionSet ?? []).map(({ clientId }) =>
        // Some clients do not implement the request. The broker's subscription stands in for theirs.
        reach.promptly(admin.groups.runningInfo(address, this.group, clientId, false)).catch(() => undefined),
      ),
    );
    const registered = Object.values(connection?.subscriptionTable ?? {});
    return {
      connection,
      subscriptions: reports.flatMap((one) => one?.subscriptionSet ?? registered).filter((one) => one.topic === topic),
      pulled: reports.flatMap((one) => [...(one?.mqTable.keys() ?? [])]),
    };
  }

  private async progressOf(copy: Copy, { pulled }: Members): Promise<Progress> {
    const { storedIn: topic, address, brokerName, queueId, queueOffset } = copy;
    const { queues } = await this.deps.admin.groups.offsetsAt(address, this.group, topic);
    const isItsQueue = (one: MessageQueue): boolean =>
      one.topic === topic && one.brokerName === brokerName && one.queueId === queueId;
    const { consumerOffset = 0, pullOffset = 0 } = queues.find(isItsQueue) ?? {};
    if (consumerOffset <= queueOffset) return pullOffset > queueOffset ? 'fetched' : 'queued';

    const withPop = !pulled.some(isItsQueue);
    const header = { topic, consumerGroup: this.group, queueId, queueOffset, withPop };
    try {
      const { pop, mayBeSkipped, isStartUnknown, areDeadLettersDeleted, usesCheckpoints } = await this.deps.rpc.json(
        address,
        'the deliveries',
        Requests.GetDeliveryFacts,
        header,
      );

      if (pop === 'in-flight') return pop;
      if (areDeadLettersDeleted) return 'dead-letters-deleted';
      if (pop === 'delivered') return 'acknowledged';
      if (pop === 'unknown') return 'no-ack';
      if (mayBeSkipped) return 'skipped';
      if (withPop && usesCheckpoints && copy === this.message) return 'no-checkpoint';
      // A retry proves that the group had started.
      return isStartUnknown && copy === this.message ? 'start-unknown' : 'passed';
    } catch (error) {
      if (!isUnsupported(error)) throw error;
      return withPop ? 'no-ack' : 'passed';
    }
  }

  private async audienceOf({ connection, subscriptions }: Members): Promise<Audience> {
    const distinct = new Map(subscriptions.map((one) => [`${one.expressionType} ${one.subString}`, one]));
    return {
      isOnline: connection !== undefined,
      isBroadcast: connection?.messageModel === 'BROADCASTING',
      filters: await mapLimited(distinct.values(), async (one) => ({
        expression: one.subString,
        accepts: await filterAccepts(this.deps.admin.messages, one, this.message, this.message.storedIn),
      })),
    };
  }
}

const isInRetryTopic = ({ storedIn }: Copy): boolean =>
  !storedIn.startsWith(DLQ_PREFIX) && !HOLDING_TOPICS.includes(storedIn);
