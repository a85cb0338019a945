import { join } from 'node:path';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, ResponseCode, readJson } from '@batonmq/remoting';
import { nodeHost, silentLog } from '@batonmq/host';
import { brokersOf, masterOf } from './cluster';
import { eventually } from './deadline';
import { FloatingAddresses } from './floating-addresses';
import { placesOn, type Machines } from './machines';
import { openCluster } from './open-cluster';
import { withTemporaryDirectory } from './paths';
import { incidents, waitForSync } from './transparent-failover/incidents';

const BROKERS = 3;
const TOPIC = 'Orders';
const TIMEOUT_MS = 3000;
const LIMIT_MS = 60_000;

/** The id of the broker that responds at an address. */
async function brokerIdAt(client: RemotingClient, address: string): Promise<number | undefined> {
  const { body } = await client.invoke(address, { code: RequestCode.GET_BROKER_EPOCH_CACHE }, TIMEOUT_MS);
  return (readJson(body as Buffer) as { brokerControllerId?: number }).brokerControllerId;
}

/** Sends like a client with a stale route. @returns whether the send was acknowledged */
async function send(client: RemotingClient, address: string): Promise<boolean> {
  const header = Requests.SendMessageV2.header.encode({
    producerGroup: 'shop',
    topic: TOPIC,
    defaultTopic: 'TBW102',
    defaultTopicQueueNums: 4,
    queueId: 0,
    sysFlag: 0,
    bornTimestamp: Date.now(),
    flag: 0,
    properties: '',
    reconsumeTimes: 0,
    unitMode: false,
    maxReconsumeTimes: undefined,
    batch: false,
    bname: undefined,
  });
  const request = { code: RequestCode.SEND_MESSAGE_V2, header, body: Buffer.from('an order') };
  return (await client.invoke(address, request, TIMEOUT_MS)).code === ResponseCode.SUCCESS;
}

/**
 * Fails the master's machine and restores it. Checks that another broker serves its floating address meanwhile, that
 * the address moves back, and that the broker rejoins the SyncStateSet.
 */
export const moveAddress = (machines: Machines): Promise<void> =>
  withTemporaryDirectory('moved-address', async (directory) => {
    const floating = new FloatingAddresses(machines, directory, BROKERS);
    const places = placesOn(floating, BROKERS);
    const options = { directory: join(directory, 'cluster'), brokers: BROKERS, machines: places };
    const cluster = await openCluster(options, 'batonmq');
    const client = new RemotingClient(nodeHost(silentLog));
    try {
      await cluster.createTopic(TOPIC, 4);
      const { address, name } = await masterOf(cluster);
      const atHome = await brokerIdAt(client, address);
      const recover = await incidents['vanish']?.inject({ cluster, machines: floating });
      await eventually(LIMIT_MS, `a send to the address of ${name}, whose machine is gone`, () =>
        send(client, address),
      );
      const substitute = await brokerIdAt(client, address);
      if (substitute === atHome) throw new Error(`broker ${substitute} responds although its machine is gone`);
      await recover?.();
      await waitForSync(cluster);
      await eventually(
        LIMIT_MS,
        `the address of ${name} moves back`,
        async () => (await brokerIdAt(client, address)) === atHome,
      );
      process.stdout.write(`${JSON.stringify({ brokers: brokersOf(cluster).length, atHome, substitute })}\n`);
    } finally {
      await client.stop();
      await cluster.stop();
      floating.remove();
    }
  });
