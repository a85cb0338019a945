import { Admin } from '@batonmq/admin';
import { SimulatedCluster } from '@batonmq/testing';
import { GROUP, OK, TOPIC, createProxy, roundTrip } from '../support/proxied-run';
import { settle } from '../support/traffic';

// Values of the gRPC protocol's enumerations.
const PUSH_CONSUMER = 2;
const TAG_FILTER = 1;
const FIFO_MESSAGE = 2;

const QUEUES_PER_BROKER = 2;

let cluster: SimulatedCluster;
let admin: Admin;
/** The addresses of two brokers, each of which is a replica group of its own. */
let brokerA: string;
let brokerB: string;

beforeEach(async () => {
  const namesrvProperties = { orderMessageEnable: 'true' };
  cluster = new SimulatedCluster({ seed: 2, brokers: 1, classic: 'ASYNC_MASTER', namesrvProperties });
  const [second] = cluster.addReplicaGroup('broker-b', 1);
  await cluster.start();
  await cluster.world.run(1000);

  admin = new Admin({ host: cluster.client('observer'), nameServers: cluster.namesrvAddress });
  brokerA = cluster.master!.address;
  brokerB = second!.address;
});

const run = <T>(work: Promise<T>) => settle(cluster, work);
const groupsAt = (address: string) => run(admin.groups.list({ address }));

async function createTopic(address: string, topicName = TOPIC.name): Promise<void> {
  const queues = { readQueueNums: QUEUES_PER_BROKER, writeQueueNums: QUEUES_PER_BROKER };
  await run(admin.topics.save(address, { topicName, ...queues, perm: 6, attributes: '+message.type=MIXED' }));
}

async function createGroup(address: string, { isOrdered }: { isOrdered: boolean }): Promise<void> {
  await run(admin.groups.save(address, { groupName: GROUP.name, consumeMessageOrderly: isOrdered }));
}

describe("an ordered group that exists only at its topic's broker", () => {
  beforeEach(async () => {
    await createTopic(brokerB);
    await createGroup(brokerB, { isOrdered: true });
  });

  /** An ordered group gets one assignment per queue, and any other group one per replica group. */
  function queryAssignment() {
    return run(createProxy(cluster).client('one').invoke('QueryAssignment', { topic: TOPIC, group: GROUP }));
  }

  async function doctorsFindings(): Promise<string[]> {
    const { findings } = await run(admin.doctor({ gracePeriodMs: 0 }));
    return findings.map(({ kind }) => kind);
  }

  it('is assigned queue by queue', async () => {
    expect(await queryAssignment()).toHaveProperty('assignments.length', QUEUES_PER_BROKER);
  });

  it('is neither created at the other broker nor missed there', async () => {
    await queryAssignment();
    expect(await groupsAt(brokerA)).not.toContain(GROUP.name);
    expect(await doctorsFindings()).toEqual([]);
  });

  it('stays ordered when the topic grows onto the other broker, and doctor reports the difference', async () => {
    await createTopic(brokerA);
    expect(await queryAssignment()).toHaveProperty('assignments.length', 2 * QUEUES_PER_BROKER);
    expect(await doctorsFindings()).toEqual(['group-settings-differ']);
  });
});

describe('a consumer is told that its group, which exists only at broker A, is ordered', () => {
  beforeEach(async () => {
    await createTopic(brokerA, 'AtA');
    await createTopic(brokerB, 'AtB');
    await createGroup(brokerA, { isOrdered: true });
  });

  /** Sends a consumer's settings to a new proxy, and returns the subscription in the proxy's answer. */
  async function subscribeTo(topics: string[]): Promise<unknown> {
    const expression = { type: TAG_FILTER, expression: '*' };
    const subscription = { group: GROUP, subscriptions: topics.map((name) => ({ topic: { name }, expression })) };
    const command = roundTrip('Telemetry', { settings: { clientType: PUSH_CONSUMER, subscription } });
    const call = { clientId: 'one', language: 'JAVA', version: '5', remote: 'x:1', deadlineMs: 0, cancelled: false };

    const send = jest.fn();
    await run(createProxy(cluster).messaging.telemetry.take(command as never, call, { send, end() {} }));
    const [answer] = send.mock.calls[0];
    return answer.settings.subscription;
  }

  it('before it has a topic, and without the group being created at broker B', async () => {
    expect(await subscribeTo([])).toMatchObject({ fifo: true });
    expect(await groupsAt(brokerB)).not.toContain(GROUP.name);
  });

  it('while the broker of one of its topics hangs', async () => {
    cluster.node('broker-b-1').machine.freeze(8000);
    expect(await subscribeTo(['AtB', 'AtA'])).toMatchObject({ fifo: true });
  });

  it('while the broker of its only topic is down', async () => {
    cluster.kill('broker-b-1');
    await cluster.world.run(2000);
    expect(await subscribeTo(['AtB'])).toMatchObject({ fifo: true });
  });
});

describe('a topic with an order list', () => {
  const ORDER_KEYS = [...'abcdefghijkl'];

  /** Sends one message with each order key through a new proxy. @returns how many are accepted */
  async function sendWithEachKey(proxy: string): Promise<number> {
    const producer = createProxy(cluster, proxy).client('shop');
    const sends = ORDER_KEYS.map((key) => producer.send(key, { messageType: FIFO_MESSAGE, messageGroup: key }));
    const responses = await run(Promise.all(sends));
    return responses.filter(({ status }) => status?.code === OK).length;
  }

  it('rejects the keys of a replica group that is down, instead of moving them to other queues', async () => {
    await createTopic(brokerA);
    await createTopic(brokerB);
    await run(admin.nameServers.setOrder(TOPIC.name, 'broker-a:2;broker-b:2'));

    expect(await sendWithEachKey('before')).toBe(ORDER_KEYS.length);
    const { queues } = await run(admin.topics.statusAt(brokerA, TOPIC.name));
    const keysAtA = queues.reduce((sum, { maxOffset }) => sum + maxOffset, 0);
    expect(keysAtA).toBeLessThan(ORDER_KEYS.length);

    cluster.kill('broker-b-1');
    await cluster.world.run(1000);
    expect(await sendWithEachKey('after')).toBe(keysAtA);
  });
});

describe('idle consumers at two proxies', () => {
  const MESSAGES = 12;
  const PROCESSING_MS = 10;

  /** Appends the proxy's name to `receivers` for each message that its consumer gets. */
  async function consumeAt(proxy: string, receivers: string[]): Promise<void> {
    const consumer = createProxy(cluster, proxy).client(proxy);
    while (receivers.length < MESSAGES) {
      for (const { message } of await consumer.receive(1)) {
        if (message === undefined) continue;
        receivers.push(proxy);
        await new Promise<void>((resolve) => void cluster.world.after(PROCESSING_MS, resolve));
        void consumer.invoke('AckMessage', { group: GROUP, topic: TOPIC, entries: [message.systemProperties] });
      }
    }
  }

  it.each([false, true])('never get three messages in a row (ordered: %s)', async (isOrdered) => {
    await createTopic(brokerA);
    await createGroup(brokerA, { isOrdered });
    const receivers: string[] = [];
    void consumeAt('x', receivers);
    void consumeAt('y', receivers);

    const producer = createProxy(cluster).client('shop');
    for (let n = 0; n < MESSAGES; n++) {
      await cluster.world.run(200);
      await run(producer.send(String(n)));
    }

    await cluster.until('all are received', 10_000, () => receivers.length === MESSAGES);
    expect(receivers.join('')).not.toMatch(/xxx|yyy/);
  });
});
