import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  signWith,
  writeJson,
  type OutgoingRequest,
} from '@batonmq/remoting';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { coreOf } from '../support/metadata-group';
import { settle } from '../support/raw-client';
import { GROUP, TOPIC } from '../support/proxied-run';
import { SecuredProxy } from '../support/secured-proxy';

const { SUCCESS, SYSTEM_BUSY, POLLING_FULL } = ResponseCode;
const BUDGET = 1 << 20;
/** Each request keeps about a twentieth of the budget. */
const FILLER = 'x'.repeat(25_000);
const MANY = 24;
/** Names are limited in length, so it takes several to fill as much. */
const LONG_NAMES = Array.from({ length: 12 }, (_, n) => `-${n}`.padEnd(2000, 'x'));

const queue = { topic: TOPIC.name, consumerGroup: GROUP.name, queueId: 0 };
const pull = { ...queue, queueOffset: 0, maxMsgNums: 1, sysFlag: 6, commitOffset: 0, subscription: '*', subVersion: 0 };
const pop = { ...queue, maxMsgNums: 1, invisibleTime: 60_000, pollTime: 10_000, bornTime: 0, initMode: 0 };
const heartbeat = (body: object) => ({ code: RequestCode.HEART_BEAT, body: writeJson({ clientID: 'c', ...body }) });
const consumer = (groupName: string, more: object) =>
  heartbeat({ consumerDataSet: [{ groupName, subscriptionDataSet: [{ topic: TOPIC.name, ...more }] }] });
const lock = (clientId: string, queueId: number) => {
  const mqSet = LONG_NAMES.map((brokerName) => ({ topic: TOPIC.name, brokerName, queueId }));
  return { code: RequestCode.LOCK_BATCH_MQ, body: writeJson({ consumerGroup: GROUP.name, clientId, mqSet }) };
};
const half = (n: number) => {
  const i = `TRAN_MSG\x01true\x02PGROUP\x01p\x02UNIQ_KEY\x01u${n}\x02filler\x01${FILLER}\x02`;
  const header = { a: 'p', b: TOPIC.name, c: 'TBW102', d: 1, e: 0, f: 4, g: 1, h: 0, i };
  return { code: RequestCode.SEND_MESSAGE_V2, header, body: Buffer.from('x') };
};

type Kind = [what: string, requestOf: (n: number) => OutgoingRequest, rejection: number];
const KINDS: Kind[] = [
  [
    'producer groups',
    (n) => heartbeat({ producerDataSet: LONG_NAMES.map((name) => ({ groupName: n + name })) }),
    SYSTEM_BUSY,
  ],
  ['subscriptions', (n) => consumer(`g${n}`, { tagsSet: [FILLER] }), SYSTEM_BUSY],
  [
    'pulls',
    () => ({ code: RequestCode.PULL_MESSAGE, header: { ...pull, suspendTimeoutMillis: 10_000, FILLER } }),
    SYSTEM_BUSY,
  ],
  ['pops', () => ({ code: RequestCode.POP_MESSAGE, header: { ...pop, FILLER } }), POLLING_FULL],
  [
    'forwarded pops',
    () => ({ code: RequestCode.POP_MESSAGE, header: pop, body: Buffer.from(FILLER + FILLER) }),
    POLLING_FULL,
  ],
  ['open transactions', half, SYSTEM_BUSY],
];

let at: SecuredProxy;
const clients: RemotingClient[] = [];
const master = () => at.cluster.master as NonNullable<typeof at.cluster.master>;
const usedBytes = (): number => clientMemoryOf(coreOf(master()).host).state.used;

/** Sends on a new connection, so that only a budget per user can stop it. */
function invoke(user: string, request: OutgoingRequest, address = master().address) {
  const sign = signWith(at.clientHost.checksums, { accessKey: user, secretKey: `${user}-secret` });
  const client = new RemotingClient(at.clientHost, { sign });
  clients.push(client);
  return client.invoke(address, request, 60_000);
}

beforeAll(async () => {
  const keys = { transactionCheckMax: '1', transactionCheckInterval: '20000' };
  const store = { mappedFileSizeCommitLog: '1048576', maxMessageSize: '65536' };
  at = await new SecuredProxy({ ...keys, ...store }).start();
  for (const { host } of [at.proxy, coreOf(master())]) clientMemoryOf(host).state.capacity = BUDGET;
  await at.operate(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: GROUP.name });
  const entries = ['Topic:*', 'Group:*'].map((resource) => ({ resource, actions: ['Pub', 'Sub'], decision: 'Allow' }));
  for (const user of ['greedy', 'modest']) await at.user(user, ...entries);
});

async function disconnect(): Promise<void> {
  await settle(at.cluster, Promise.all(clients.splice(0).map((client) => client.stop())));
}

describe('the memory budget', () => {
  it.each(KINDS)('stops one user and no other: %s', async (what, requestOf, rejection) => {
    const address = at.cluster.brokers.find(
      (broker) => (broker !== master()) === what.startsWith('forwarded'),
    )?.address;
    const codes: Record<string, number[]> = { greedy: [], modest: [] };
    for (let n = 0; n <= MANY; n++) {
      const user = n < MANY ? 'greedy' : 'modest';
      invoke(user, requestOf(n), address).then(
        ({ code }) => codes[user]?.push(code),
        () => {},
      );
      await at.cluster.world.run(20);
    }
    expect(codes['greedy']).toContain(rejection);
    expect(codes['modest']?.filter((code) => code !== SUCCESS)).toEqual([]);
    expect(usedBytes()).toBeGreaterThan(0.7 * BUDGET);
    expect(usedBytes()).toBeLessThan(BUDGET);
    if (what === 'open transactions') {
      // A producer that never responds to checks has its transactions discarded.
      await settle(at.cluster, invoke('modest', heartbeat({ producerDataSet: [{ groupName: 'p' }] })));
      await at.cluster.world.run(60_000);
    }
    await disconnect();
    await at.cluster.world.run(11_000);
    expect(usedBytes()).toBe(0);
  });

  it('withholds new locks, and renews the others', async () => {
    const isGranted = async (user: string, queueId: number): Promise<boolean> =>
      String((await settle(at.cluster, invoke(user, lock('x'.repeat(2000), queueId)))).body).includes('queueId');
    let count = 0;
    while (count < MANY && (await isGranted('greedy', count))) count++;
    expect(count).toBeLessThan(MANY);
    expect([await isGranted('modest', MANY), await isGranted('greedy', 0)]).toEqual([true, true]);
    await disconnect();
    await at.cluster.world.run(75_000);
    expect(usedBytes()).toBe(0);
  });

  it('limits the settings of gRPC clients and the heartbeats that a proxy keeps', async () => {
    const memory = clientMemoryOf(at.proxy.host).state;
    const settings = { publishing: { topics: [] }, userAgent: { hostname: FILLER } };
    const outcomes: unknown[] = [];
    for (let n = 0; n < MANY; n++) outcomes.push(await at.client('greedy', `c${n}`).tell(settings));
    expect(new Set(outcomes)).toEqual(new Set(['OK', 'REQUEST_REJECTED']));
    expect([await at.client('modest').tell(settings), await at.client('greedy', 'c0').tell(settings)]).toEqual([
      'OK',
      'OK',
    ]);

    const before = memory.used;
    const padded = heartbeat({ padding: FILLER });
    await settle(at.cluster, invoke('greedy', padded, at.proxy.nameServer));
    expect(memory.used).toBe(before);
    await settle(at.cluster, invoke('modest', padded, at.proxy.nameServer));
    expect(memory.used).toBeGreaterThan(before + FILLER.length);
    await disconnect();
    await at.cluster.world.run(135_000);
    expect(memory.used).toBe(0);
  });
});
