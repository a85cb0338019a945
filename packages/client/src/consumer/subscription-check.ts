import { textOf } from '@batonmq/host';
import { RETRY_PREFIX } from '@batonmq/message';
import { Requests, canonicalFilter, type ConsumerData } from '@batonmq/protocol';
import { ClientError } from '../errors';
import type { Session } from '../session/session';

const ASK_INTERVAL_MS = 30_000;

/**
 * Lists the members of a group, and warns if their subscriptions differ. That is not an error, because it is also the
 * state of a group while a release changes its filter.
 */
export class SubscriptionCheck {
  private lastAsked: { readonly clientId: string; readonly atMs: number } | undefined;

  constructor(
    private readonly session: Session,
    private readonly data: ConsumerData,
  ) {}

  /**
   * @returns the sorted client ids
   * @throws ClientError REQUEST_FAILED, RemotingError
   */
  async membersAt(address: string, topic: string): Promise<string[]> {
    const request = { consumerGroup: this.data.groupName, comparedTopic: topic };
    const { header, body } = await this.session.call(address, Requests.GetConsumerListByGroup, request);
    const members = body.consumerIdList.toSorted();
    if (header.filterCount === undefined) void this.askNextMember(address, members);
    else if (header.filterCount > 1) this.warn(topic, 'filter');
    else if (header.unsubscribedCount) this.warn(topic, 'topic');
    return members;
  }

  /**
   * A Java broker does not compare subscriptions, but it relays a question to another member. If each member asks the
   * next one, any difference is found without asking all pairs.
   */
  private async askNextMember(address: string, members: readonly string[]): Promise<void> {
    const { session, data, lastAsked } = this;
    const clientId = members[(members.indexOf(session.clientId) + 1) % members.length];
    const atMs = session.host.clock.monotonicMs();
    if (clientId === undefined || clientId === session.clientId) return;
    if (clientId === lastAsked?.clientId && atMs - lastAsked.atMs < ASK_INTERVAL_MS) return;
    this.lastAsked = { clientId, atMs };
    try {
      const request = { consumerGroup: data.groupName, clientId, jstackEnable: false };
      const { body } = await session.call(address, Requests.GetConsumerRunningInfo, request);
      for (const own of data.subscriptionDataSet) {
        const other = body.subscriptionSet.find(({ topic }) => topic === own.topic);
        if (other === undefined) this.warn(own.topic, 'topic');
        else if (canonicalFilter(other) !== canonicalFilter(own)) this.warn(own.topic, 'filter');
      }
    } catch (error) {
      // The member may have left, or this user may lack the permission Get on the group.
      session.host.log.debug({ clientId, error: textOf(error) }, 'failed to compare subscriptions');
    }
  }

  private warn(topic: string, difference: 'filter' | 'topic'): void {
    const { groupName, consumeType } = this.data;
    // Pop consumers are not assigned queues, so each may read another topic.
    if (topic.startsWith(RETRY_PREFIX) || (difference === 'topic' && consumeType === 'CONSUME_POP')) return;
    const effect =
      difference === 'filter'
        ? `they have different filters for ${topic}, so each skips messages that another one wants`
        : `some do not subscribe to ${topic}, so their share of its queues is not consumed`;
    const text = `the subscriptions of the members of ${groupName} differ: ${effect}`;
    const hint = 'unless a release is changing the subscription, give each subscription its own group';
    this.session.events.warn(topic, new ClientError('SUBSCRIPTIONS_DIFFER', text, { hint }));
  }
}
