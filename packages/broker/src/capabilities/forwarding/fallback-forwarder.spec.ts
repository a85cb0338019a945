import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import { HOP } from '@batonmq/protocol';
import { RemotingClient, RequestCode, RemotingServer, writeJson } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { fallbackAccess } from '../access/fallback-access';
import { FallbackForwarder } from './fallback-forwarder';

const PORT = 10911;

function begin(world: World, namesrvAddr = '192.0.2.1:9876') {
  const machine = world.machine('broker');
  const host = machine.boot();
  const map = new Map([
    ['listenPort', String(PORT)],
    ['namesrvAddr', namesrvAddr],
    ['brokerConfigPath', '/broker.conf'],
    ['brokerIP1', machine.address],
  ]);
  const { values } = readConfig([brokerConfig, remotingServerConfig], map, 'a test', host.machine);
  const fallback = new FallbackForwarder(host, values, fallbackAccess(host, values));
  void fallback.start();
  return { fallback, files: host.files, address: `${machine.address}:${PORT}` };
}

it('does not forward a request twice', async () => {
  const world = new World({ seed: 4, network: { lossRate: 0 } });
  const { fallback, address } = begin(world);
  const client = new RemotingClient(world.machine('replica').boot());
  const invoke = async (): Promise<unknown> => {
    const asked = client.invoke(address, { code: RequestCode.SEND_MESSAGE_V2, header: { [HOP]: '3' } }, 10_000);
    let reply: Awaited<typeof asked> | undefined;
    void asked.then((response) => {
      reply = response;
    });
    await world.run(100);
    return reply?.extFields;
  };
  expect(await invoke()).toEqual({ batonNotMaster: 'true' });
  // After the broker restarts, remaining connections are served as if connected to it.
  fallback.brokerServes(true);
  expect(await invoke()).toBeUndefined();
});

it('moves clients to the restarted broker without losing in-flight requests', async () => {
  const world = new World({ seed: 3, network: { lossRate: 0 } });
  const { fallback, address } = begin(world);
  await world.run(10);
  fallback.brokerServes(true);

  // Threads of one client share a connection.
  const client = new RemotingClient(world.machine('client').boot());
  const outcomes = new Set<string>();
  let closed = 0;
  let sending = true;
  client.onConnectionLost(() => {
    closed += 1;
  });
  const thread = async (): Promise<void> => {
    while (sending) {
      const asked = client.invoke(address, { code: RequestCode.HEART_BEAT }, 3000);
      await asked.then(
        ({ code }) => outcomes.add(`code ${code}`),
        (error: Error) => outcomes.add(error.message),
      );
    }
  };
  for (let i = 0; i < 4; i++) void thread();
  await world.run(1500);
  expect([[...outcomes], closed]).toEqual([['code 14'], 0]);
  sending = false;
  await world.run(2000);
  expect(closed).toBe(1);
});

/** One server as name server and master. It never responds to a pop. */
async function beginWithMaster(world: World, isUpdated = false): Promise<ReturnType<typeof begin>> {
  const machine = world.machine('master');
  const address = `${machine.address}:${PORT}`;
  const body = writeJson({
    brokerMemberGroup: { cluster: 'DefaultCluster', brokerName: 'broker-a', brokerAddrs: { 0: address } },
  });
  const server = new RemotingServer(machine.boot(), { host: '0.0.0.0', port: PORT });
  server.handleDefault(({ code }) => (code === RequestCode.POP_MESSAGE ? undefined : { code: 0, body }));
  void server.start();
  const started = begin(world, isUpdated ? '10.99.0.1:9876' : address);
  if (isUpdated) {
    started.files.replace('/broker.conf', `namesrvAddr=${address}`);
    started.fallback.brokerServes(false);
  }
  await world.run(10);
  return started;
}

it.each([
  'PULL_MESSAGE',
  'LITE_PULL_MESSAGE',
  'PEEK_MESSAGE',
  'ACK_MESSAGE',
  'LOCK_BATCH_MQ',
  'CHECK_CLIENT_CONFIG',
] as const)('forwards %s while the broker is down', async (name) => {
  const world = new World({ seed: 5, network: { lossRate: 0 } });
  const { address } = await beginWithMaster(world);
  const response = new RemotingClient(world.machine('client').boot()).invoke(address, { code: RequestCode[name] }, 900);
  await world.run(1000);
  expect(await response).toMatchObject({ code: 0 });
});

it('asks the name servers that the broker was given while it ran', async () => {
  const world = new World({ seed: 5, network: { lossRate: 0 } });
  const { address } = await beginWithMaster(world, true);
  const response = new RemotingClient(world.machine('client').boot()).invoke(
    address,
    { code: RequestCode.PULL_MESSAGE },
    900,
  );
  await world.run(1000);
  expect(await response).toMatchObject({ code: 0 });
});

it('closes a connection that is never idle, after responding to all its requests', async () => {
  const world = new World({ seed: 6, network: { lossRate: 0 } });
  const { fallback, address } = await beginWithMaster(world);
  const client = new RemotingClient(world.machine('client').boot());
  let isClosed = false;
  client.onConnectionLost(() => {
    isClosed = true;
  });
  const poll = client.invoke(address, { code: RequestCode.POP_MESSAGE, header: { pollTime: '30000' } }, 40_000);
  fallback.brokerServes(true);
  for (let i = 0; i < 30 && !isClosed; i++) {
    const sent = client.invoke(address, { code: RequestCode.SEND_MESSAGE_V2 }, 190);
    await world.run(200);
    expect(await sent).toMatchObject({ code: 0 });
  }
  expect(isClosed).toBe(true);
  expect(await poll).toMatchObject({ code: 14 });
});
