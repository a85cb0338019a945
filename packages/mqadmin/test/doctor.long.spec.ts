import { startCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';

const LIMIT_MS = 120_000;
const HEALTHY: unknown = expect.stringMatching(
  /^Not checked: proxies .*\nRelease: BatonMQ \S+, format version \d+, on \d+ servers\.\nChecked .* 1 replica group, \d brokers, .*: 0 problems\.\n$/,
);

describe('mqadmin doctor', () => {
  it(
    'summarizes a healthy cluster, and finds a dead replica',
    async () => {
      const mq = await startCluster();
      try {
        const look = () => mqadmin('doctor', '-n', mq.nameServers, '--grace-period', '1');
        expect(await look()).toEqual({ code: 0, out: HEALTHY, error: '' });
        const master = await mq.master();
        const slave = mq.nodes.find((node) => node.name.startsWith('broker') && node !== master);
        await slave?.kill();
        const { code, out } = await look();
        expect([code, out]).toEqual([
          1,
          expect.stringMatching(/replica \d of broker-a at .* is down[^]*cleanBrokerMetadata -a '127/),
        ]);
      } finally {
        await mq.stop();
      }
    },
    LIMIT_MS,
  );

  it(
    'ignores a failover that completes within the grace period',
    async () => {
      const mq = await startCluster();
      try {
        const killed = await mq.killMaster();
        const looking = mqadmin('doctor', '-n', mq.nameServers, '--grace-period', '100');
        await mq.restart(killed);
        expect(await looking).toEqual({ code: 0, out: HEALTHY, error: '' });
      } finally {
        await mq.stop();
      }
    },
    LIMIT_MS,
  );
});

it(
  'switchMasters fails if a master cannot leave the drained machine, or without exactly one goal',
  async () => {
    const mq = await startCluster();
    try {
      const run = (...flags: string[]) => mqadmin('switchMasters', '-n', mq.nameServers, ...flags);
      expect(await run('--spread')).toEqual({ code: 0, out: 'Switches: 0 of 0. Problems: 0.\n', error: '' });
      const error: unknown = expect.stringContaining('broker-a has no live in-sync replica elsewhere');
      expect(await run('--drainMachine', '127.0.0.1')).toMatchObject({ code: 1, error });
      expect(await run('--drainZone', 'a')).toMatchObject({ code: 3 });
      expect(await run('--drainZone', 'a', '--spread')).toMatchObject({ code: 2 });
    } finally {
      await mq.stop();
    }
  },
  LIMIT_MS,
);
