import { SimpleConsumer } from '@batonmq/client';
import { decodeMessages } from '@batonmq/message';
import { RemotingClient, RequestCode, signWith } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { ENDS, TOPIC, createProxy } from '../support/proxied-run';
import { SecuredProxy } from '../support/secured-proxy';
import { RawClient, settle, startOrders } from '../support/raw-client';

const MESSAGE_NOT_FOUND = 40401;

describe('a long poll', () => {
  let cluster: SimulatedCluster;
  beforeEach(async () => {
    cluster = await startOrders();
  });

  it.each(['kill', 'switch'] as const)(
    'that a proxy retries after a %s ends on time, and takes no later message',
    async (end) => {
      const client = createProxy(cluster).client('worker');
      const begunMs = cluster.world.now();
      const polling = client.receive(1);
      await cluster.world.run(3500);
      ENDS[end](cluster, cluster.master?.name ?? '');
      expect((await settle(cluster, polling))[0]?.status?.code).toBe(MESSAGE_NOT_FOUND);
      expect(cluster.world.now() - begunMs).toBeLessThan(5500);
      await settle(cluster, client.send('order'));
      const [, received] = await settle(cluster, client.receive(1));
      expect(received?.message?.systemProperties.deliveryAttempt).toBe(1);
    },
  );

  /** Each starts a long poll and returns how to abandon it. */
  const polls: Record<string, () => () => void> = {
    'a proxy': () => {
      const client = createProxy(cluster).client('worker');
      void client.receive(1);
      return () => client.cancelLastCall();
    },
    'a forwarding slave': () => {
      const client = new RawClient(cluster, 'slave');
      client.pop(20_000).catch(() => {});
      return () => void client.remoting.stop();
    },
    'a SimpleConsumer': () => {
      const options = { nameServers: cluster.namesrvAddress, group: 'billing', topic: 'Orders' };
      const controller = new AbortController();
      new SimpleConsumer({ ...options, host: cluster.client('worker') })
        .receive({ signal: controller.signal })
        .catch(() => {});
      return () => controller.abort();
    },
  };

  it.each(Object.entries(polls))(
    'abandoned at %s costs neither the invisible time nor an attempt',
    async (_where, start) => {
      const abandon = start();
      await cluster.world.run(1000);
      abandon();
      await cluster.world.run(1500);
      const other = new RawClient(cluster);
      await other.send('order');
      const { body = Buffer.alloc(0) } = await settle(cluster, other.pop(6000));
      expect(decodeMessages(body)).toMatchObject([{ reconsumeTimes: 0 }]);
    },
  );
});

it.each([false, true])('a signed pop abandoned at a slave hides no message (FIFO: %s)', async (order) => {
  const secured = await new SecuredProxy().start();
  const { cluster } = secured;
  const master = cluster.master;
  const slave = cluster.brokers.find((one) => one !== cluster.master);
  const allow = (resource: string) => ({ resource, actions: ['Sub'], decision: 'Allow' });
  await secured.user('ann', allow(`Topic:${TOPIC.name}`), allow('Group:billing'));
  await cluster.world.run(1000);
  const queue = { consumerGroup: 'billing', topic: TOPIC.name, queueId: '-1', maxMsgNums: '1', initMode: '0' };
  const header = { ...queue, pollTime: '10000', invisibleTime: '60000', order: String(order) };
  const pop = { code: RequestCode.POP_MESSAGE, header };

  const host = cluster.client('worker');
  const client = new RemotingClient(host);
  const signed = signWith(host.checksums, { accessKey: 'ann', secretKey: 'ann-secret' })(pop);
  const outcome = client.invoke(slave?.address ?? '', signed, 20_000).catch(() => 'abandoned');
  await cluster.world.run(1000);
  void client.stop();
  await cluster.world.run(1500);
  expect(await outcome).toBe('abandoned');

  const fields = { a: 'shop', b: TOPIC.name, c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0' };
  const send = { code: RequestCode.SEND_MESSAGE_V2, header: fields, body: Buffer.from('order') };
  expect(await secured.invoke('cluster', send, master?.address)).toBe(0);
  expect(await secured.invoke('ann', pop, master?.address)).toBe(0);
});
