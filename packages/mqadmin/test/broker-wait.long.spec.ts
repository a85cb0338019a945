import { startCluster, type LiveCluster } from '@batonmq/testing';
import { allEntries } from '../src/cli/command-registry';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

const WAITING = /^mqadmin: waiting up to 15 s for /;
const UPDATE_TOPIC = 'updateTopic -c DefaultCluster -t orders';

let mq: LiveCluster;
afterEach(virtual.run(async () => mq?.stop()));

async function run(line: string) {
  const { clock } = virtual.host;
  const begunMs = clock.monotonicMs();
  const result = await mqadmin(...line.split(' '), '-n', mq.nameServers);
  return { ...result, seconds: Math.floor((clock.monotonicMs() - begunMs) / 1000) };
}

async function killAndUnregister(name: string): Promise<void> {
  await mq.kill(name);
  await virtual.sleep(5000);
}

const slaveOf = (master: string): string => (master === 'broker-1' ? 'broker-2' : 'broker-1');

it.each([
  [UPDATE_TOPIC, 'the cluster DefaultCluster: no broker is registered'],
  ['updateTopic -b {address} -t orders', 'the broker {address}: '],
  ['updateBrokerConfig -b {address} -k fileReservedTime -v 71', 'the broker {address}: '],
  ['cleanUnusedTopic', 'a broker: '],
  ['addWritePerm -b broker-a', 'broker-a: '],
])(
  '%s waits for a broker that starts later',
  virtual.run(async (line, what) => {
    mq = await startCluster({ brokers: 1 });
    const { address } = mq.node('broker-1');
    await killAndUnregister('broker-1');
    const starting = virtual.sleep(3000).then(() => mq.restart('broker-1'));
    const { code, error, seconds } = await run(line.replace('{address}', address));
    await starting;
    expect([code, error]).toEqual([0, expect.stringMatching(WAITING)]);
    expect(error).toContain(`15 s for ${what.replace('{address}', address)}`);
    expect(seconds).toBeLessThan(15);
  }),
);

it(
  'fails as it would have after 15 s, and says only once what it waits for',
  virtual.run(async () => {
    mq = await startCluster({ brokers: 1 });
    await killAndUnregister('broker-1');
    const { code, error, seconds } = await run(UPDATE_TOPIC);
    expect([code, seconds, error.match(/waiting/g)?.length]).toEqual([3, 15, 1]);
    const direct = await run(`updateTopic -t orders -b ${mq.node('broker-1').address}`);
    expect(direct).toMatchObject({ code: 4, seconds: 15 });
  }),
);

it(
  'does not wait for a dead slave',
  virtual.run(async () => {
    mq = await startCluster({ brokers: 3 });
    await killAndUnregister(slaveOf((await mq.master()).name));
    for (const line of [UPDATE_TOPIC, 'updateBrokerConfig -c DefaultCluster -k fileReservedTime -v 71']) {
      expect(await run(line)).toMatchObject({ code: 0, error: '', seconds: 0 });
    }
  }),
);

it(
  'does not delay the ways out of a group without a master',
  virtual.run(async () => {
    mq = await startCluster({ brokers: 2, brokerProperties: { allAckInSyncStateSet: 'true' } });
    const master = (await mq.master()).name;
    const slave = mq.node(slaveOf(master));
    await killAndUnregister(slave.name);
    await virtual.sleep(30_000);
    await killAndUnregister(master);
    void mq.restart(slave.name).catch(() => {});
    await virtual.sleep(10_000);

    const group = `-a ${mq.controllers} -c DefaultCluster -bn broker-a`;
    const lines = [
      `updateBrokerConfig -b ${slave.address} -k fileReservedTime -v 71`,
      `electMaster ${group} -b 9`,
      `cleanBrokerMetadata ${group} -b 9`,
    ];
    for (const line of lines) {
      expect(await run(line)).toMatchObject({ error: expect.not.stringMatching(WAITING), seconds: 0 });
    }
    for (const line of [UPDATE_TOPIC, `updateTopic -t orders -b ${slave.address}`]) {
      const { code, error } = await run(line);
      expect([code === 0, error]).toEqual([false, expect.stringMatching(WAITING)]);
    }
  }),
);

it(
  'does not wait after a denial',
  virtual.run(async () => {
    mq = await startCluster({
      brokers: 1,
      brokerProperties: {
        authenticationEnabled: 'true',
        initAuthenticationUser: '{"username":"admin","password":"secret"}',
        innerClientAuthenticationCredentials: '{"accessKey":"admin","secretKey":"secret"}',
      },
    });
    for (const line of [UPDATE_TOPIC, `updateTopic -t orders -b ${mq.node('broker-1').address}`]) {
      const denied = await run(`${line} --accessKey admin --secretKey wrong`);
      expect(denied).toMatchObject({ code: 1, error: expect.not.stringMatching(WAITING), seconds: 0 });
    }
  }),
);

it(
  'waits for a user who may not list the brokers',
  virtual.run(async () => {
    const accessControl = {
      authenticationEnabled: 'true',
      authorizationEnabled: 'true',
      innerClientAuthenticationCredentials: '{"accessKey":"admin","secretKey":"secret"}',
    };
    mq = await startCluster({
      brokers: 1,
      brokerProperties: { ...accessControl, initAuthenticationUser: '{"username":"admin","password":"secret"}' },
      namesrvProperties: accessControl,
    });
    const asAdmin = '-c DefaultCluster --accessKey admin --secretKey secret';
    const asTeam = '--accessKey team --secretKey password';
    await run(`createUser -u team -p password ${asAdmin}`);
    await run(`createAcl -s User:team -r Topic:orders -a Create,Update,Get -d Allow ${asAdmin}`);
    await virtual.sleep(30_000);
    expect(await run(`clusterList ${asTeam}`)).toMatchObject({ code: 1 });

    await killAndUnregister('broker-1');
    const starting = virtual.sleep(3000).then(() => mq.restart('broker-1'));
    const { code, error } = await run(`${UPDATE_TOPIC} ${asTeam}`);
    await starting;
    expect([code, error]).toEqual([0, expect.stringMatching(WAITING)]);
  }),
);

const READERS =
  /^(get|list|export|query|preview|print|consume|topic|is)|(Status|List|History|RT|Stats|All)$|^(doctor|producer.*|allocateMQ|retention)$/;
/** They change only name servers or controllers. */
const WITHOUT_BROKERS = `addControllerPeer cleanBrokerMetadata deleteKvConfig electMaster removeControllerPeer
restoreControllerState saveControllerState switchMasters updateControllerConfig updateKvConfig updateNamesrvConfig
updateOrderConf`.split(/\s/);

it('precedes every change at a broker', async () => {
  const changes = allEntries().filter(({ name }) => name.startsWith('update') || !READERS.test(name));
  // `importUsers` reads its file first.
  const checked = changes.filter(({ name }) => name !== 'importUsers');
  const without: string[] = [];
  for (const entry of checked) {
    const brokerWait = jest.fn();
    const options = entry.name.startsWith('resetOffset')
      ? { timestamp: 'now' }
      : {
          identity: 'Shop:a:1',
          offset: 0,
          all: true,
          ...(entry.name === 'giveUpMessages' && { broker: 'a', topic: 't' }),
          ...(entry.name === 'keepFiles' && { broker: 'a' }),
        };
    // The change itself fails, because this client has no other methods.
    await entry
      .load()
      .run({ admin: { brokerWait } } as never, options)
      .catch(() => {});
    if (brokerWait.mock.calls.length === 0) without.push(entry.name);
  }
  expect(without.sort()).toEqual(WITHOUT_BROKERS);
}, 120_000);
