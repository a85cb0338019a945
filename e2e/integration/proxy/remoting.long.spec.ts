import { Admin } from '@batonmq/admin';
import { Consumer, Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';
import { GROUP, TOPIC, createProxy } from '../support/proxied-run';

const MESSAGES = 120;

describe('clients that speak the remoting protocol, behind a proxy', () => {
  let cluster: SimulatedCluster;
  let proxy: ReturnType<typeof createProxy>;

  beforeAll(async () => {
    cluster = new SimulatedCluster({ seed: 6, brokers: 2, controllers: 1 });
    await cluster.start();
    await cluster.createTopic(TOPIC.name, 2);
    proxy = createProxy(cluster);
  });

  async function done<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const mark = (): void => {
      isOver = true;
    };
    work.then(mark, mark);
    await cluster.until('a response', 60_000, () => isOver);
    return work;
  }

  it('send and consume transparently across a failover', async () => {
    const consumed = new Set<string>();
    const failed: unknown[] = [];
    const nameServers = proxy.nameServer;
    const options = { nameServers, group: 'classic', topic: TOPIC.name, from: 'first' as const };
    const consumer = new Consumer({ host: cluster.client('consumer'), ...options }, ({ body }) => {
      consumed.add(String(body));
    });
    const producer = new Producer({ host: cluster.client('producer'), nameServers });
    await done(consumer.start());
    let sent = 0;
    const send = async (): Promise<void> => {
      for (; sent < MESSAGES; sent += 1) {
        const { attempts } = await producer.send({ topic: TOPIC.name, body: `m${sent}` });
        if (attempts > 1) failed.push(sent);
        await new Promise<void>((resolve) => void cluster.world.after(10, resolve));
      }
    };
    const sending = send();
    await cluster.until('some are sent', 60_000, () => sent > MESSAGES / 3);
    const { name = '' } = cluster.master ?? {};
    cluster.kill(name);
    await done(sending);
    cluster.restart(name);
    await cluster.until('all are consumed', 120_000, () => consumed.size === MESSAGES);
    expect(failed).toEqual([]);
    await done(Promise.all([consumer.stop(), producer.stop()]));
  });

  it('can query the status of 5.x clients', async () => {
    const asked: string[] = [];
    const { messaging } = proxy;
    const call = {
      clientId: 'worker',
      language: 'JAVA',
      version: '5',
      remote: '1.2.3.4:5',
      deadlineMs: 0,
      cancelled: false,
    };
    const settings = {
      clientType: 2,
      clientProperties: { team: 'billing' },
      subscription: { group: GROUP, subscriptions: [{ topic: TOPIC, expression: { type: 1, expression: 'a' } }] },
    };
    type Command = Parameters<typeof messaging.telemetry.take>[0];
    const tell = (command: object): Promise<void> => messaging.telemetry.take(command as Command, call, line);
    const line = {
      send(command: Command): boolean {
        const { printThreadStackTraceCommand: stacks, verifyMessageCommand: verify } = command;
        if (stacks) void tell({ threadStackTrace: { nonce: stacks.nonce, threadStackTrace: 'main: at work' } });
        if (verify) {
          asked.push(String(verify.message?.body));
          void tell({ status: { code: 60000, message: 'no' }, verifyMessageResult: { nonce: verify.nonce } });
        }
        return true;
      },
      end() {},
    };
    await done(tell({ settings }));
    const admin = new Admin({ host: cluster.client('tool'), nameServers: proxy.nameServer });
    const producer = new Producer({ host: cluster.client('sender'), nameServers: cluster.namesrvAddress });
    const { offsetMessageId } = await done(producer.send({ topic: TOPIC.name, body: 'look at this' }));
    const info = await done(admin.groups.runningInfo(proxy.nameServer, GROUP.name, 'worker', true));
    expect(info).toMatchObject({ jstack: 'main: at work', subscriptionSet: [{ topic: TOPIC.name, subString: 'a' }] });
    expect(info).toMatchObject({ properties: { team: 'billing' } });
    const result = await done(
      admin.groups.consumeDirectly(proxy.nameServer, GROUP.name, 'worker', offsetMessageId, TOPIC.name),
    );
    expect(result).toMatchObject({ consumeResult: 'CR_LATER', remark: 'no' });
    expect(asked).toEqual(['look at this']);
  });
});
