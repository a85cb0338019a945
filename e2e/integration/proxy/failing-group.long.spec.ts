import { Admin } from '@batonmq/admin';
import { sleep } from '@batonmq/host/internals';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { OK, TOPIC, createProxy } from '../support/proxied-run';
import { settle } from '../support/traffic';

/** As many as the official clients make. */
const MAX_ATTEMPTS = 3;

/** A proxy in front of two replica groups, of which broker-b can fail without being replaced. */
async function start({ isAddedLater = false } = {}) {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, classic: 'ASYNC_MASTER' });
  const [second] = cluster.addReplicaGroup('broker-b', 1);
  await cluster.start();
  await cluster.world.run(1000);
  const host = cluster.client('shop');
  const admin = new Admin({ host, nameServers: cluster.namesrvAddress });
  const topic = { topicName: TOPIC.name, readQueueNums: 4, writeQueueNums: 4, perm: 6 };
  for (const { address } of [cluster.master!, second!]) await settle(cluster, admin.topics.save(address, topic));

  let isFull = false;
  second!.service!.core.requests.intercept(({ code }) =>
    isFull && code === RequestCode.SEND_MESSAGE_V2
      ? Promise.resolve({ code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: 'the disk is full' })
      : undefined,
  );
  const faults = {
    'does not respond': () => cluster.world.partition(['proxy'], [second!.name]),
    'rejects all sends': () => {
      isFull = true;
    },
  };
  function recover() {
    cluster.world.heal();
    isFull = false;
  }

  if (isAddedLater) {
    await settle(cluster, second!.stop());
    await cluster.world.run(10_000);
  }
  const proxy = createProxy(cluster);
  const client = proxy.client('shop');
  /** @returns the number of attempts, or Infinity if all have failed */
  async function send(): Promise<number> {
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      if ((await client.send('a book')).status?.code === OK) return attempt;
    }
    return Infinity;
  }
  /** Sends about ten messages a second, without waiting for the earlier ones. */
  function sendFor(seconds: number): Promise<number[]> {
    const sends = Array.from({ length: 10 * seconds }, async (_, index) => {
      await sleep(host.timers, 100 * (index + host.random.next()));
      return send();
    });
    return settle(cluster, Promise.all(sends));
  }
  /** Sends for four seconds. @returns how many messages each queue of that broker has got */
  async function shareOf({ address }: { readonly address: string }): Promise<number[]> {
    const ends = async () => (await settle(cluster, admin.topics.statusAt(address, TOPIC.name))).queues;
    const before = await ends();
    await sendFor(4);
    return (await ends()).map(({ maxOffset }, index) => maxOffset - before[index]!.maxOffset);
  }
  const shareOfB = async () => (await shareOf(second!)).reduce((sum, count) => sum + count);
  await sendFor(1);
  return { cluster, proxy, a: cluster.master!, b: second!, faults, recover, sendFor, shareOf, shareOfB };
}

describe.each(['does not respond', 'rejects all sends'] as const)('a replica group that %s', (fault) => {
  it('gets no retries, and then only one send at a time', async () => {
    const { faults, sendFor } = await start();
    faults[fault]();
    expect(Math.max(...(await sendFor(4)))).toBe(2);

    const retried = (await sendFor(20)).filter((attempts) => attempts > 1);
    expect(new Set(retried)).toEqual(new Set([2]));
    expect(retried.length).toBeLessThanOrEqual(3);
  });

  it('gets its share again when it has recovered', async () => {
    const { faults, recover, sendFor, shareOfB } = await start();
    faults[fault]();
    await sendFor(4);
    recover();
    await sendFor(25);
    expect(await shareOfB()).toBeGreaterThanOrEqual(16);
  });

  it('leaves its share to all queues of another group', async () => {
    const { a, faults, sendFor, shareOf } = await start();
    faults[fault]();
    await sendFor(4);
    const counts = await shareOf(a);
    expect(Math.max(...counts)).toBeLessThan(2 * Math.min(...counts));
  });
});

// With only producers, no other call of the proxy asks the name servers for the masters.
describe('a replica group that the name servers did not list', () => {
  it('gets its share again after a restart', async () => {
    const { b, sendFor, shareOfB } = await start();
    b.kill();
    await sendFor(15);
    b.start();
    await sendFor(30);
    expect(await shareOfB()).toBeGreaterThanOrEqual(16);
  });

  it('gets its share when it starts after the proxy', async () => {
    const { b, sendFor, shareOfB } = await start({ isAddedLater: true });
    await sendFor(15);
    b.start();
    await sendFor(30);
    expect(await shareOfB()).toBeGreaterThanOrEqual(16);
  });
});

describe('a restarted name server that lists no broker yet', () => {
  type Run = Awaited<ReturnType<typeof start>>;
  const lookups = {
    'a group that is down': ({ b }: Run) => b.kill(),
    'periodic refreshes': ({ proxy }: Run) => void proxy.host.timers.every(1000, () => refresh(proxy)),
  };
  const refresh = ({ messaging }: Run['proxy']) => void messaging.remoting.brokers.refresh().catch(() => {});

  it.each(Object.entries(lookups))('fails no send while the proxy asks it because of %s', async (_, beginLookups) => {
    const run = await start();
    const { cluster, a, b, sendFor } = run;
    beginLookups(run);
    await sendFor(5);
    cluster.partition(['namesrv-1'], [a.name, b.name]);
    cluster.restart('namesrv-1');
    expect(new Set(await sendFor(10))).toEqual(new Set([1]));
  });
});
