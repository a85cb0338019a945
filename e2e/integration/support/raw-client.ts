import { decodeMessages } from '@batonmq/message';
import { RemotingClient, RequestCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';

const TIMEOUT_MS = 60_000;
const CONSUMER = { consumerGroup: 'billing', topic: 'Orders', queueId: '0', maxMsgNums: '32' };

export const bodiesOf = ({ body }: RemotingCommand): string[] =>
  decodeMessages(body ?? Buffer.alloc(0)).map((message) => String(message.body));

/** A simulated replica group with a topic `Orders` of one queue. */
export async function startOrders(more: Record<string, string> = {}): Promise<SimulatedCluster> {
  const brokerProperties = { allAckInSyncStateSet: 'true', recallMessageEnable: 'true', ...more };
  const cluster = new SimulatedCluster({ seed: 3, controllers: 1, brokerProperties });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  return cluster;
}

/** Advances simulated time until `work` settles. */
export async function settle<T>(cluster: SimulatedCluster, work: Promise<T>, limitMs = 2 * TIMEOUT_MS): Promise<T> {
  let isSettled = false;
  void Promise.allSettled([work]).then(() => {
    isSettled = true;
  });
  await cluster.until('a response', limitMs, () => isSettled);
  return work;
}

/** Elects another replica, as `mqadmin electMaster` does. */
export async function switchMaster(cluster: SimulatedCluster): Promise<void> {
  const next = cluster.brokers.find((one) => one !== cluster.master);
  const brokerId = String(cluster.brokerIdOf(next?.name ?? ''));
  const header = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId, designateElect: 'true' };
  const operator = new RemotingClient(cluster.client(`operator-${cluster.master?.service?.core.role.epoch}`));
  for (const { address } of cluster.controllers) {
    const response = operator.invoke(address, { code: RequestCode.CONTROLLER_ELECT_MASTER, header }, TIMEOUT_MS);
    if ((await settle(cluster, response)).code === 0) break;
  }
  await cluster.until('the new master', TIMEOUT_MS, () => cluster.master === next && cluster.isComplete());
}

/** Sends single requests about `Orders` to the current master, or to a slave. */
export class RawClient {
  readonly remoting: RemotingClient;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly target: 'master' | 'slave' = 'master',
  ) {
    this.remoting = new RemotingClient(cluster.client(`client-of-${target}`));
  }

  invoke(code: number, header: ExtFields, body = ''): Promise<RemotingCommand> {
    const { master, brokers } = this.cluster;
    const node = this.target === 'master' ? master : brokers.find((one) => one !== master);
    return this.remoting.invoke(node?.address ?? '', { code, header, body: Buffer.from(body) }, TIMEOUT_MS);
  }

  /** Does not advance time. All messages have the same UNIQ_KEY and born timestamp. */
  beginSend(body: string, properties = '', fields: ExtFields = {}): Promise<RemotingCommand> {
    const i = `UNIQ_KEY\u0001reused\u0002${properties}`;
    const header = { a: 'shop', b: 'Orders', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0', i, ...fields };
    return this.invoke(RequestCode.SEND_MESSAGE_V2, header, body);
  }

  /** @returns the header of the successful response */
  async send(body: string, properties = '', fields: ExtFields = {}): Promise<ExtFields> {
    const response = await settle(this.cluster, this.beginSend(body, properties, fields));
    expect(response).toMatchObject({ code: 0 });
    return response.extFields;
  }

  pull(queueOffset: number, fields: ExtFields = {}): Promise<RemotingCommand> {
    const header = { ...CONSUMER, sysFlag: '4', commitOffset: '0', subscription: '*', subVersion: '0', ...fields };
    return settle(this.cluster, this.invoke(RequestCode.PULL_MESSAGE, { ...header, queueOffset: String(queueOffset) }));
  }

  pop(pollMs: number, invisibleMs = 60_000): Promise<RemotingCommand> {
    const times = { pollTime: String(pollMs), invisibleTime: String(invisibleMs) };
    return this.invoke(RequestCode.POP_MESSAGE, { ...CONSUMER, ...times, queueId: '-1', initMode: '0' });
  }
}
