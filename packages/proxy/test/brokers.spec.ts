import { NameServers } from '@batonmq/cluster-client';
import { RemotingClient, ResponseCode, type RequestHandler } from '@batonmq/remoting';
import { Brokers } from '../src/cluster/brokers';
import { FakeCluster } from './fake-cluster';

const OWN = { accessKey: 'cluster', secretKey: 'secret' };
const SOME_REQUEST = { code: 310 };
/** The request timeout of a 5.x client. */
const TIMEOUT_MS = 3000;

const responses =
  (remark: string): RequestHandler =>
  () => ({ code: ResponseCode.SUCCESS, remark });
const rejects: RequestHandler = () => ({ code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: 'I am a slave' });
const silent: RequestHandler = () => undefined;

function clusterOf(brokers: Record<string, RequestHandler>) {
  const cluster = new FakeCluster(7, brokers);
  const client = new RemotingClient(cluster.proxyHost);
  const all = new Brokers(cluster.proxyHost, client, new NameServers(client, 'namesrv:9876'), OWN);
  let outcome = '';
  const invoke = (): void => {
    outcome = '';
    all
      .invoke('broker-a', SOME_REQUEST, { deadlineMs: cluster.proxyHost.clock.monotonicMs() + TIMEOUT_MS })
      .then(({ remark = '' }) => {
        outcome = remark;
      })
      .catch((error: Error) => {
        outcome = `failed: ${error.message}`;
      });
  };
  const end = async (limitMs = 10_000): Promise<string> => {
    await cluster.world.run(limitMs, () => outcome !== '');
    return outcome;
  };
  return { ...cluster, cluster, world: cluster.world, all, invoke, end };
}

describe('a call to a group of brokers', () => {
  it('is retried on the new master if the old one dies', async () => {
    const { cluster, world, invoke, end } = clusterOf({ one: silent, two: responses('from two') });
    invoke();
    world.after(500, () => world.machine('one').kill());
    world.after(900, () => {
      cluster.master = undefined;
    });
    world.after(1300, () => {
      cluster.master = 'two';
    });
    expect(await end()).toBe('from two');
    expect(world.now()).toBeLessThan(2000);
  });

  it('is not retried if a limit rejects it', async () => {
    const one = jest.fn(() => ({
      code: ResponseCode.SYSTEM_BUSY,
      remark: 'over quota',
      header: { batonLimit: 'quota.sentBytes' },
    }));
    const { invoke, end } = clusterOf({ one });
    invoke();
    expect(await end()).toBe('over quota');
    expect(one).toHaveBeenCalledTimes(1);
  });

  it('abandons a hung master as soon as a new one is routed', async () => {
    const { cluster, world, invoke, end } = clusterOf({ one: silent, two: responses('from two') });
    invoke();
    world.after(600, () => {
      cluster.master = 'two';
    });
    expect(await end()).toBe('from two');
    expect(world.now()).toBeLessThan(2500);
  });

  it('whose master has become a slave waits for the next one', async () => {
    const { cluster, world, invoke, end } = clusterOf({ one: rejects, two: responses('from two') });
    invoke();
    world.after(700, () => {
      cluster.master = 'two';
    });
    expect(await end()).toBe('from two');
  });

  it('fails at the deadline if there is no master', async () => {
    const { cluster, world, invoke, end } = clusterOf({ one: rejects });
    invoke();
    expect(await end()).toBe('I am a slave');
    cluster.master = undefined;
    world.machine('one').kill();
    invoke();
    expect(await end()).toMatch(/^failed: /);
    expect(world.now()).toBeLessThan(2 * TIMEOUT_MS + 500);
  });
});

it.each([
  [{ user: 'u' }, 'u'],
  [{ user: 'u', credentials: OWN }, 'u'],
  [{ credentials: { accessKey: 'u', secretKey: 's' } }, undefined],
  [{}, undefined],
])('names the user for whom the proxy signs: %j', async (identity, sentBy) => {
  const seen: unknown[] = [];
  const { world, all, proxyHost } = clusterOf({
    one: ({ extFields }) => {
      seen.push(extFields['batonSentBy']);
      return { code: 0 };
    },
  });
  void all.invoke('broker-a', SOME_REQUEST, { ...identity, deadlineMs: proxyHost.clock.monotonicMs() + TIMEOUT_MS });
  await world.run(1000);
  expect(seen).toStrictEqual([sentBy]);
});
