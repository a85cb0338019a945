import { mastersOf } from '@batonmq/cluster-client';
import { RETRY_PREFIX } from '@batonmq/message';
import { Requests, type SubscriptionData, type ConsumerData } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { responseCodeOf } from '../errors';
import { failureOf, isPermanent } from '../session/events';
import type { HeartbeatSender } from '../session/heartbeat-sender';
import type { Session } from '../session/session';

/**
 * Checks permissions, filters and the group with one master per topic. Unreachable servers are not an error.
 * @throws ClientError REQUEST_FAILED if the consumer cannot work until the configuration is changed
 */
export async function verifySubscriptions(
  session: Session,
  heartbeats: HeartbeatSender,
  data: ConsumerData,
): Promise<void> {
  const { groupName: group } = data;

  async function verify(subscriptionData: SubscriptionData): Promise<void> {
    const { topic } = subscriptionData;
    const failIf =
      (isFatal: (error: unknown) => boolean) =>
      (error: unknown): undefined => {
        if (isFatal(error)) throw failureOf(`subscribing the group ${group} to ${topic}`, error);
      };

    const route = await session.routeToSend(topic).catch(failIf(isPermanent));
    const [address] = route === undefined ? [] : mastersOf(route);
    if (address === undefined) return;

    await heartbeats.sendTo(address).catch(failIf(isPermanent));
    if (subscriptionData.expressionType !== 'TAG') {
      // A broker without enablePropertyFilter responds with SYSTEM_ERROR.
      await session
        .call(address, Requests.CheckClientConfig, {}, { clientId: session.clientId, group, subscriptionData })
        .catch(failIf((error) => isPermanent(error) || responseCodeOf(error) === ResponseCode.SYSTEM_ERROR));
    }

    const code = await session
      .call(address, Requests.GetConsumerListByGroup, { consumerGroup: group })
      .then(() => undefined, responseCodeOf);
    if (code === undefined) return;

    // Brokers ignore the heartbeat of an unknown group, and only a pull says why. The invalid queue avoids side
    // effects.
    const probe = {
      consumerGroup: group,
      topic,
      queueId: -1,
      queueOffset: 0,
      maxMsgNums: 1,
      sysFlag: 0,
      commitOffset: 0,
      suspendTimeoutMillis: 0,
      subVersion: 0,
    };
    await session
      .call(address, Requests.PullMessage, probe)
      .catch(failIf((error) => responseCodeOf(error) === ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST));
  }

  await Promise.all(data.subscriptionDataSet.filter(({ topic }) => topic !== RETRY_PREFIX + group).map(verify));
}
