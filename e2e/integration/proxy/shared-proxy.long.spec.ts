import { pair } from '@batonmq/message';
import type { Call } from '@batonmq/proxy';
import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  signWith,
  writeJson,
  type OutgoingRequest,
} from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { TOPIC, roundTrip } from '../support/proxied-run';
import { SecuredProxy } from '../support/secured-proxy';

const HALF = 4;
const READS = 24;
const allow = (resource: string) => ({ resource, actions: ['Pub', 'Sub'], decision: 'Allow' });

const send = (topic: string, { bytes = 1, sysFlag = 0, properties = '' } = {}): OutgoingRequest => ({
  code: RequestCode.SEND_MESSAGE_V2,
  header: { a: 'p', b: topic, c: 'TBW102', d: 1, e: 0, f: sysFlag, g: 1, h: 0, i: properties, n: 'broker-a' },
  body: Buffer.alloc(bytes),
});

async function startTenants(keys: Record<string, string>, hostileRule = {}): Promise<SecuredProxy> {
  const at = await new SecuredProxy(keys).start();
  const queues = { defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
  await at.operate(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic: 'hostile', ...queues });
  await at.user('honest', allow(`Topic:${TOPIC.name}`));
  await at.user('hostile', { ...allow('Topic:hostile'), ...hostileRule }, allow('Group:hostile*'));
  await at.cluster.world.run(1000);
  return at;
}

/** A user's own connection to port 8080. Its requests resolve to the response code. */
function connect({ clientHost, cluster, proxy }: SecuredProxy, user: string) {
  const sign = signWith(clientHost.checksums, { accessKey: user, secretKey: `${user}-secret` });
  const client = new RemotingClient(clientHost, { sign });
  return async (request: OutgoingRequest) =>
    (await settle(cluster, client.invoke(proxy.nameServer, request, 20_000))).code;
}

it.each([
  ['PullMessage', {}],
  ['PullMessage', { sourceIps: ['0.0.0.0/0'] }],
  ['ReceiveMessage', {}],
])(
  "serves a gRPC client while the responses to another user's %s calls are on their way (%j)",
  async (method, rule) => {
    const at = await startTenants({ mappedFileSizeCommitLog: String(8 << 20), maxMessageSize: String(1 << 20) }, rule);
    const { world, master } = at.cluster;
    const { messaging, host } = at.proxy;
    const honest = at.client('honest');
    expect(await honest.send()).toBe('OK');
    const credentials = { accessKey: 'hostile', secretKey: 'hostile-secret' };
    const who = { clientId: 'hostile', language: 'JAVA', version: '5', remote: '192.0.2.1:1', credentials };
    let received = 0;
    const startReads = (): void => {
      for (let index = 0; index < READS; index++) {
        const request = {
          group: { name: `hostile${index}` },
          batchSize: 1,
          longPollingTimeout: { seconds: 10 },
          messageQueue: { topic: { name: 'hostile' }, broker: { name: 'broker-a' } },
        };
        const call: Call = { ...who, deadlineMs: host.clock.monotonicMs() + 30_000, cancelled: false };
        void messaging.streamingHandlers[method]?.(roundTrip(method, request), call, (element) => {
          if ('message' in element) received += 1;
        });
      }
    };
    // A new group pops only later messages.
    if (method === 'ReceiveMessage') startReads();
    await world.run(1000);
    // One window per round trip: about 4 MB/s for each connection.
    world.slowLink(master?.name ?? '', 'proxy', 30);
    expect(await at.invoke('hostile', send('hostile', { bytes: 1 << 20 }), master?.address)).toBe(ResponseCode.SUCCESS);
    if (method === 'PullMessage') startReads();
    await world.run(500);
    expect(await honest.send()).toBe('OK');
    expect(received).toBeLessThan(READS);
    await at.cluster.until('all reads have their message', 15_000, () => received === READS);
  },
);

it("retries a relayed send in a failover, although another user's sends have long been rejected", async () => {
  const at = await startTenants({ maxClientMemoryBytes: '200000' });
  const honest = connect(at, 'honest');
  const hostile = connect(at, 'hostile');
  expect(await honest(send(TOPIC.name))).toBe(ResponseCode.SUCCESS);
  const half = send('hostile', { sysFlag: HALF, properties: pair('TRAN_MSG', 'true') + pair('PGROUP', 'p') });
  let rejections = 0;
  for (let count = 0; count < 200 && rejections < 3; count++) {
    if ((await hostile(half)) === ResponseCode.SYSTEM_BUSY) rejections += 1;
  }
  expect(rejections).toBe(3);
  at.cluster.kill(at.cluster.master?.name ?? '');
  expect(await honest(send(TOPIC.name))).toBe(ResponseCode.SUCCESS);
});

it("keeps relaying while the name server lists no broker, although another user's request has failed", async () => {
  const at = await startTenants({});
  const honest = connect(at, 'honest');
  const hostile = connect(at, 'hostile');
  const { cluster } = at;
  expect(await honest(send(TOPIC.name))).toBe(ResponseCode.SUCCESS);
  cluster.partition(
    ['namesrv-1'],
    cluster.brokers.map(({ name }) => name),
  );
  cluster.restart('namesrv-1');
  await cluster.world.run(5000);
  expect(await honest(send(TOPIC.name))).toBe(ResponseCode.SUCCESS);
  // The header fits a frame only until the proxy adds the client's address.
  const header = { padding: 'x'.repeat(256 * 1024 - 210) };
  const heartbeat = { code: RequestCode.HEART_BEAT, header, body: writeJson({ clientID: 'hostile' }) };
  expect(await hostile(heartbeat)).toBe(ResponseCode.SYSTEM_ERROR);
  expect(await honest(send(TOPIC.name))).toBe(ResponseCode.SUCCESS);
});

it('limits the requests that a broker has not read, at the expense of the user who has most', async () => {
  const at = await startTenants({ mappedFileSizeCommitLog: String(8 << 20), maxMessageSize: String(1 << 20) });
  const { cluster, clientHost, proxy } = at;
  const budget = proxy.messaging.remoting.requestBudget!;
  Object.assign(budget, { maxBytes: 2 << 20 });
  const hold = jest.spyOn(budget, 'hold');
  const sign = signWith(clientHost.checksums, { accessKey: 'hostile', secretKey: 'hostile-secret' });
  const hostile = new RemotingClient(clientHost, { sign });
  const flood = () => hostile.invoke(proxy.nameServer, send('hostile', { bytes: 1 << 19 }), 20_000);
  await settle(cluster, flood());
  // The send window holds the flood back for the first second.
  cluster.master?.machine.freeze(1200);
  const flooded = Promise.all(Array.from({ length: 12 }, flood));
  expect(await connect(at, 'honest')(send(TOPIC.name))).toBe(ResponseCode.SUCCESS);
  await settle(cluster, flooded);
  expect(hold.mock.calls[0]?.[0]).toMatchObject({ user: 'hostile', closed: true });
  await cluster.until('the budget is free', 10_000, () => budget.used === 0);
});
