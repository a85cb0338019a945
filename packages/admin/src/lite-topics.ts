import { Requests } from '@batonmq/protocol';
import type { Reply, RequestHeader, RequestType } from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';

type BodyOf<T extends RequestType> = Promise<Reply<T>['body']>;

/** A reset of a whole group visits up to a million lite topics. */
const RESET_TIMEOUT_MS = 600_000;

/** Lite topics, as one master knows them (news-5.5.md 3.8). Each lite topic is in one replica group. */
export class LiteTopicAdmin {
  constructor(private readonly rpc: AdminRpc) {}

  /** Totals, the parent topics with their expiration in minutes, and their groups. */
  broker(address: string): BodyOf<typeof Requests.GetBrokerLiteInfo> {
    return this.rpc.json(address, 'reading the lite topics', Requests.GetBrokerLiteInfo, {});
  }

  /** The number of lite topics of a parent, its expiration in minutes, and its groups. */
  parent(address: string, topic: string): BodyOf<typeof Requests.GetParentTopicInfo> {
    return this.rpc.json(address, `reading the parent topic ${topic}`, Requests.GetParentTopicInfo, { topic });
  }

  /** The offsets and subscribers of a lite topic. Its `maxOffset` is 0 if it does not exist there. */
  topic(address: string, parentTopic: string, liteTopic: string): BodyOf<typeof Requests.GetLiteTopicInfo> {
    return this.rpc.json(address, `reading the lite topic ${liteTopic}`, Requests.GetLiteTopicInfo, {
      parentTopic,
      liteTopic,
    });
  }

  /** Up to 1000 subscriptions of a consumer. `liteTopicCount` is -1 if it is unknown. */
  client(
    address: string,
    parentTopic: string,
    group: string,
    clientId: string,
  ): BodyOf<typeof Requests.GetLiteClientInfo> {
    const header = { parentTopic, group, clientId, maxCount: 1000 };
    return this.rpc.json(address, `reading the lite consumer ${clientId}`, Requests.GetLiteClientInfo, header);
  }

  /**
   * The lag of a group in one lite topic, or in total and in the `topK` (default 20) with the largest and the oldest
   * lag.
   */
  group(
    address: string,
    group: string,
    { liteTopic, topK = 20 }: { readonly liteTopic?: string | undefined; readonly topK?: number } = {},
  ): BodyOf<typeof Requests.GetLiteGroupInfo> {
    return this.rpc.json(address, `reading the lite group ${group}`, Requests.GetLiteGroupInfo, {
      group,
      liteTopic,
      topK,
    });
  }

  /** Moves or resumes a group. `offsets.planReset` does the former for all masters. @internal */
  reset(
    address: string,
    header: RequestHeader<typeof Requests.ResetLiteTopics>,
  ): BodyOf<typeof Requests.ResetLiteTopics> {
    const what = `resetting the lite group ${header.group}`;
    const timeoutMs = header.liteTopic === undefined ? RESET_TIMEOUT_MS : 15_000;
    return this.rpc.json(address, what, Requests.ResetLiteTopics, header, { timeoutMs });
  }

  /** Makes the broker look for messages in all subscriptions of a group, or of one of its consumers. */
  async dispatch(address: string, group: string, clientId?: string): Promise<void> {
    await this.rpc.invoke(
      address,
      `dispatching to ${group}`,
      Requests.TriggerLiteDispatch.request({ group, clientId }),
    );
  }
}
