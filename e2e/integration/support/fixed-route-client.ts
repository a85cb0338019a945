import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';

export const TIMEOUT_MS = 3000;

/** A client with a stale route: it sends sequentially to one fixed address. */
export class FixedRouteClient {
  readonly responses: string[] = [];
  private readonly client: RemotingClient;
  private sent = 0;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly address: string,
  ) {
    this.client = new RemotingClient(cluster.client('old-route'));
  }

  send(): void {
    const header = Requests.SendMessageV2.header.encode({
      producerGroup: 'shop',
      topic: 'Orders',
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 1,
      queueId: 0,
      sysFlag: 0,
      bornTimestamp: 1,
      flag: 0,
      properties: `UNIQ_KEY\u0001message-${this.sent}\u0002`,
      reconsumeTimes: 0,
      unitMode: false,
      maxReconsumeTimes: undefined,
      batch: false,
      bname: undefined,
    });
    const request = { code: RequestCode.SEND_MESSAGE_V2, header, body: Buffer.from(String(this.sent++)) };
    this.client.invoke(this.address, request, TIMEOUT_MS).then(
      ({ code, remark }) => this.responses.push(code === 0 ? 'ok' : `${code} ${remark}`),
      (error: Error) => this.responses.push(error.message),
    );
  }

  async sendAll(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      this.send();
      const responded = this.responses.length + 1;
      await this.cluster.until('a response', 60_000, () => this.responses.length >= responded);
    }
  }
}
