import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { eventually } from '../../harness/deadline';
import {
  ServerProcess,
  bodyOf,
  groupWhen,
  inSync,
  masterOf,
  startAll,
  type Deployment,
} from '../../harness/deployment';
import { SteadyTraffic } from '../../harness/steady-traffic';
import { TOPIC, addresses, onGuideDefaults, startDeployment } from '../../harness/ready-deployment';

/** The deployment guide's guarantees for broker settings. Test names start with the guarantee's number. */

const HOST = '127.0.0.1';
type Keys = Record<string, string>;

describe('G10: the periods and limits of a broker', () => {
  /** Intervals between consecutive requests of one type from a broker to the controller. */
  const gapsOf = async (deployment: Deployment, requestType: string, keys: Keys) => {
    const [port = 0] = await freePorts(1);
    const exporter = { metricsExporterType: 'PROM', metricsPromExporterPort: port, metricsPromExporterHost: HOST };
    const { processes, controllers } = await deployment.controllers(1, exporter);
    const { names } = await deployment.nameServers(1, 0);
    await startAll([...processes, ...names, ...(await deployment.brokers(1, addresses(names), controllers, keys))]);
    const count = async (): Promise<number> => {
      const text = await (await fetch(`http://${HOST}:${port}/metrics`)).text();
      const line = new RegExp(`^request_total\\{[^}]*request_type="${requestType}"[^}]*"success"\\} (\\d+)`, 'm');
      return Number(line.exec(text)?.[1] ?? 0);
    };
    let last = { count: await count(), atMs: Date.now() };
    return (): Promise<number> =>
      eventually(
        60_000,
        `another ${requestType}`,
        async () => {
          const now = { count: await count(), atMs: Date.now() };
          if (now.count === last.count) return undefined;
          const gapMs = now.count === last.count + 1 ? now.atMs - last.atMs : 0;
          last = now;
          return Math.max(gapMs, 1);
        },
        20,
      );
  };

  it(
    'syncBrokerMetadataPeriod: a master that acknowledges alone reads more often, to renew its short lease',
    onGuideDefaults(async (deployment) => {
      const gap = await gapsOf(deployment, 'CONTROLLER_GET_REPLICA_INFO', { allAckInSyncStateSet: 'false' });
      await eventually(60_000, 'thirty short periods in a row', async () => {
        for (let i = 0; i < 30; i++) if ((await gap()) > 1250) return false;
        return true;
      });
    }),
  );

  // Only a master without the short lease follows the key. It reads four times within its lease, so 5000 ms are 2500.
  it.each([
    ['syncBrokerMetadataPeriod', 'CONTROLLER_GET_REPLICA_INFO', 2500, 300],
    ['syncControllerMetadataPeriod', 'CONTROLLER_GET_METADATA_INFO', 10_000, 1000],
  ])('%s: follows the default and the configured value', async (key, requestType, byDefaultMs, changedMs) =>
    onGuideDefaults(async (deployment) => {
      const usual = await gapsOf(deployment, requestType, { brokerName: 'usual' });
      const changed = await gapsOf(deployment, requestType, {
        brokerName: 'changed',
        [key]: String(changedMs),
      });
      await eventually(60_000, 'the usual period', async () => (await usual()) >= byDefaultMs * 0.8);
      await eventually(60_000, 'three times in a row the one that was set', async () => {
        for (let i = 0; i < 3; i++) if ((await changed()) > byDefaultMs / 2) return false;
        return true;
      });
    })(),
  );

  it('haMaxTimeSlaveNotCatchup: limits the lag of a required slave, which by default is 2 s of a waiting send', async () => {
    const untilItLeaves = async (keys: Keys): Promise<number> => {
      let tookMs = 0;
      await onGuideDefaults(async (deployment) => {
        const shape = { names: 1, embedded: 1, brokers: 2 };
        const { admin, brokers, producer } = await startDeployment(deployment, shape, {
          broker: keys,
        });
        const master = await masterOf(admin, brokers);
        brokers.find((one) => one !== master)?.freeze();
        const fromMs = Date.now();
        void producer.send({ topic: TOPIC, body: bodyOf('it lacks this') }).catch(() => {});
        await groupWhen(admin, 'the master alone', inSync(1));
        tookMs = Date.now() - fromMs;
      })();
      return tookMs;
    };
    const [unset, usual, changed] = await Promise.all([
      untilItLeaves({}),
      untilItLeaves({ allAckInSyncStateSet: 'true' }),
      untilItLeaves({ haMaxTimeSlaveNotCatchup: '3000' }),
    ]);
    expect(unset).toBeGreaterThan(1900);
    expect(unset).toBeLessThan(usual);
    expect(usual).toBeGreaterThan(14_000);
    expect(changed).toBeGreaterThan(2500);
    expect(changed).toBeLessThan(usual);
  });
});

test.each<Keys>([{}, { allAckInSyncStateSet: 'true' }, { minInSyncReplicas: '2' }])(
  'G12: allAckInSyncStateSet: killing any member during sends loses no acknowledged message, with %j',
  (keys) =>
    onGuideDefaults(async (deployment) => {
      const shape = { names: 1, embedded: 1, brokers: 3 };
      const { names, brokers, admin } = await startDeployment(deployment, shape, {
        broker: keys,
      });
      const traffic = new SteadyTraffic(addresses(names), TOPIC);
      const hasty = deployment.producer(addresses(names), 1000);
      await traffic.start();
      try {
        for (const victim of ['master', 'slave', 'master', 'both others'] as const) {
          await groupWhen(admin, 'all in sync', inSync(3));
          const master = await masterOf(admin, brokers);
          const slaves = brokers.filter((one) => one !== master);
          const victims = victim === 'master' ? [master] : victim === 'slave' ? slaves.slice(0, 1) : slaves;
          // Once the paused slaves' socket buffers are full, an acknowledged message would exist only on the master.
          if (victim === 'master') {
            for (const slave of slaves) slave.freeze();
            for (let i = 0; i < 8; i++) {
              const body = randomBytes(9 << 18).toString('base64');
              const acknowledged = await hasty.send({ topic: TOPIC, body }).catch(() => undefined);
              if (acknowledged === undefined) break;
              traffic.acknowledged.add(body);
            }
          }
          await Promise.all(victims.map((one) => one.kill()));
          for (const slave of slaves) slave.thaw();
          // By default the master drops its paused slaves and continues alone. Then no other replica may replace it.
          if (victim === 'master' && keys['minInSyncReplicas'] === undefined) {
            await groupWhen(admin, 'it is no longer master', (group) => group.masterAddress !== master.address);
          } else {
            await groupWhen(admin, 'the other replicas continue', inSync(3 - victims.length));
          }
          await startAll(victims);
        }
        expect((await traffic.finish(30_000)).acknowledged).toBeGreaterThan(0);
        expect(traffic.unwanted).toEqual([]);
      } finally {
        await traffic.stop();
      }
    })(),
);

const DURABILITY_KEYS = ['allAckInSyncStateSet', 'flushDiskType', 'cleanFileForciblyEnable'];

test.each<[Keys, (string | undefined)[], number]>([
  [{}, ['true', 'SYNC_FLUSH', undefined], 1],
  [{ allAckInSyncStateSet: 'false', flushDiskType: 'ASYNC_FLUSH' }, ['false', 'ASYNC_FLUSH', undefined], 2],
  [{ inSyncReplicas: '1', cleanFileForciblyEnable: 'true' }, ['false', 'SYNC_FLUSH', 'true'], 2],
  [{ haContinueWhenCutOff: 'true' }, ['false', 'SYNC_FLUSH', undefined], 2],
])('G12: with %j a broker reports %j, and acknowledges beside a frozen slave in a set of %i', (keys, values, members) =>
  onGuideDefaults(async (deployment) => {
    const shape = { names: 1, embedded: 1, brokers: 2 };
    const { admin, brokers, producer } = await startDeployment(deployment, shape, { broker: keys });
    const master = await masterOf(admin, brokers);
    const config = await admin.brokers.config(master.address);
    expect(DURABILITY_KEYS.map((key) => config.get(key))).toEqual(values);

    brokers.find((one) => one !== master)?.freeze();
    await producer.send({ topic: TOPIC, body: bodyOf('the slave lacks this') });
    const group = await groupWhen(admin, 'its state', () => true);
    expect(group.inSync).toHaveLength(members);
  })(),
);

test(
  'G18: enableControllerMode and controllerAddr are all that a broker needs beside a name server',
  onGuideDefaults(async (deployment, directory) => {
    const { names, controllers } = await deployment.nameServers(1, 1);
    const [listenPort = 0] = await freePorts(1, [-2, 0, 1]);
    const keys = { enableControllerMode: true, controllerAddr: controllers, namesrvAddr: addresses(names), listenPort };
    const broker = new ServerProcess('plain', 'mqbroker', listenPort, join(directory, 'plain'), keys);
    deployment.processes.push(broker);
    // The store is in the home directory.
    broker.env['HOME'] = broker.directory;
    await startAll([...names, broker]);
    const admin = deployment.admin(addresses(names), controllers);
    const [{ address, brokerName } = { address: '', brokerName: '' }] = await eventually(30_000, 'it is online', () =>
      admin.brokers.masters().catch(() => undefined),
    );
    await admin.createTopic(address, TOPIC, 4);
    const receipt = await deployment.producer(addresses(names)).send({ topic: TOPIC, body: bodyOf('hello') });
    expect(receipt.brokerName).toBe(brokerName);
  }),
);

describe('G20: a name server has a controller when that is enabled, and configured', () => {
  const responses = (port: number): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect(port, HOST);
      socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
      socket.once('connect', () => socket.destroy());
    });
  const portOf = (controllers: string): number => Number(controllers.split(':')[1]);

  it(
    'enabled but misconfigured: the whole process exits with an error',
    onGuideDefaults(async (deployment) => {
      const wrong = { controllerDLegerSelfId: 'n7' };
      const { names, controllers } = await deployment.nameServers(1, 1, wrong);
      const [name] = names as [ServerProcess];
      await expect(name.start()).rejects.toThrow(/"n7" is not among the ids/);
      expect([await responses(name.port), await responses(portOf(controllers))]).toEqual([false, false]);
    }),
  );

  it(
    'configured and not enabled: a name server as before',
    onGuideDefaults(async (deployment) => {
      const { names, controllers } = await deployment.nameServers(1, 1, { enableControllerInNamesrv: false });
      const [name] = names as [ServerProcess];
      await name.start();
      expect([await responses(name.port), await responses(portOf(controllers))]).toEqual([true, false]);
    }),
  );
});
