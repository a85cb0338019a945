import { defaultsOf } from '@batonmq/config';
import { ResponseCode } from '@batonmq/remoting';
import { proxyConfig } from '../src';
import { Messaging } from '../src/messaging';
import { FakeCluster } from './fake-cluster';

/** A proxy without clients. Broker `one` is master. */
function setUp(code = 0) {
  const cluster = new FakeCluster(1, { one: () => ({ code }), two: () => ({ code }) });
  const config = { ...defaultsOf(proxyConfig), namesrvAddr: 'namesrv:9876' };
  const messaging = new Messaging(cluster.proxyHost, config, () => 8081);
  /** Checks once a second. @returns the reasons of the checks that have failed */
  const failuresIn = async (seconds: number): Promise<string[]> => {
    const reasons: string[] = [];
    for (let second = 0; second < seconds; second++) {
      const check = messaging.notReady();
      await cluster.world.run(1000);
      const reason = await check;
      if (reason !== undefined) reasons.push(reason);
    }
    return reasons;
  };
  return { cluster, world: cluster.world, failuresIn };
}

it('is ready at the first check, also if the master denies access', async () => {
  expect(await setUp(ResponseCode.NO_PERMISSION).failuresIn(30)).toEqual([]);
});

it('is not ready if the listed master says that it does not serve', async () => {
  expect(await setUp(ResponseCode.SERVICE_NOT_AVAILABLE).failuresIn(3)).toHaveLength(3);
});

it('is not ready before a master has answered', async () => {
  const { cluster, failuresIn } = setUp();
  cluster.master = undefined;
  expect(await failuresIn(1)).toEqual([expect.stringMatching(/answered yet: the name servers know no broker/)]);
  cluster.master = 'unreachable';
  expect(await failuresIn(5)).toHaveLength(5);
  cluster.master = 'one';
  await failuresIn(5);
  expect(await failuresIn(1)).toEqual([]);
});

it('is not ready 20 s after it has been cut off from the master that its name server lists', async () => {
  const { world, failuresIn } = setUp();
  await failuresIn(3);
  world.partition(['proxy'], ['one']);
  expect(await failuresIn(19)).toEqual([]);
  await failuresIn(2);
  expect(await failuresIn(1)).toEqual([expect.stringMatching(/^no master has answered for 2\d s/)]);
  await failuresIn(4);
  expect(await failuresIn(1)).toEqual([expect.stringMatching(/^cut off/)]);

  world.heal();
  await failuresIn(3);
  expect(await failuresIn(1)).toEqual([]);
});

it('stays ready through a failover of 15 s', async () => {
  const { cluster, world, failuresIn } = setUp();
  await failuresIn(3);
  cluster.master = undefined;
  world.partition(['proxy'], ['one']);
  world.after(15_000, () => {
    cluster.master = 'two';
  });
  expect(await failuresIn(40)).toEqual([]);
});

it.each(['one', 'two', 'namesrv'])('stays ready with two groups while %s is unreachable', async (machine) => {
  const { cluster, world, failuresIn } = setUp();
  cluster.secondMaster = 'two';
  await failuresIn(3);
  world.partition(['proxy'], [machine]);
  expect(await failuresIn(60)).toEqual([]);
});
