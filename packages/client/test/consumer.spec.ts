import { nodeHost, silentLog, type Host } from '@batonmq/host';
import { Consumer, PullConsumer } from '../src';
import { FakeCluster } from './fake-cluster';

/** Resolves the promise when `count` values were given. */
function collector(count: number): { give: (value: string) => void; all: Promise<string[]> } {
  const values: string[] = [];
  let done: (values: string[]) => void = () => {};
  const all = new Promise<string[]>((resolve) => {
    done = resolve;
  });
  const give = (value: string): void => void (values.push(value) === count && done([...values]));
  return { give, all };
}

describe('Consumer', () => {
  jest.setTimeout(60_000);
  let cluster: FakeCluster;
  const options = () => ({ nameServers: cluster.address, group: 'readers', topic: 'Orders' });
  const put = (body: string, queueId = 0): number => cluster.store.put('Orders', queueId, '', Buffer.from(body));

  beforeEach(async () => {
    cluster = new FakeCluster('Orders');
    await cluster.server.start();
  });
  afterEach(() => cluster.server.stop());

  it('consumes existing and new messages in queue order', async () => {
    put('one');
    put('two');
    const { give, all } = collector(3);
    const consumer = new Consumer(options(), ({ body }) => {
      give(String(body));
      if (String(body) === 'two') put('three');
    });
    await consumer.start();
    expect(await all).toEqual(['one', 'two', 'three']);
    await consumer.stop();
    expect(cluster.members.size).toBe(0);
  });

  it('can receive again after an aborted receive', async () => {
    const consumer = new PullConsumer(options());
    const controller = new AbortController();
    const waiting = consumer.receive({ signal: controller.signal });
    controller.abort('enough');
    await expect(waiting).rejects.toMatchObject({ code: 'ABORTED', cause: 'enough' });
    put('one');
    expect((await consumer.receive()).map(({ body }) => String(body))).toEqual(['one']);
    await consumer.stop();
  });

  it('starts at the committed offset', async () => {
    for (const body of ['one', 'two', 'three']) put(body);
    cluster.committed.set(0, 2);
    const { give, all } = collector(1);
    const consumer = new Consumer(options(), ({ body }) => give(String(body)));
    await consumer.start();
    expect(await all).toEqual(['three']);
    await consumer.stop();
  });

  it('sends back a failed message and commits processed ones', async () => {
    put('hard');
    put('easy');
    const { give, all } = collector(2);
    const consumer = new Consumer(options(), ({ body }) => {
      give(String(body));
      if (String(body) === 'hard') throw new Error('not yet');
    });
    await consumer.start();
    await all;
    await consumer.stop();
    expect(cluster.givenBack).toHaveLength(1);
    expect(cluster.committed.get(0)).toBe(2);
  });

  it('does not commit past an in-flight message', async () => {
    for (const body of ['slow', 'fast', 'fast']) put(body);
    const { give, all } = collector(2);
    let finish: () => void = () => {};
    const slow = new Promise<void>((resolve) => {
      finish = resolve;
    });
    const consumer = new Consumer({ ...options(), stopTimeoutMs: 1 }, ({ body }) => {
      if (String(body) === 'slow') return slow;
      give(String(body));
    });
    await consumer.start();
    expect(await all).toEqual(['fast', 'fast']);
    await consumer.stop();
    expect(cluster.committed.get(0) ?? 0).toBe(0);
    finish();
  });

  it('leaves no timer behind when it is stopped while it starts', async () => {
    const host = nodeHost(silentLog);
    let running = 0;
    const timers: Host['timers'] = {
      after: host.timers.after.bind(host.timers),
      endOfTick: host.timers.endOfTick.bind(host.timers),
      every: () => {
        running += 1;
        return () => {
          running -= 1;
        };
      },
    };
    const consumer = new Consumer({ ...options(), host: { ...host, timers } }, () => {});
    const starting = consumer.start();
    await consumer.stop();
    await starting;
    expect(running).toBe(0);
  });
});
