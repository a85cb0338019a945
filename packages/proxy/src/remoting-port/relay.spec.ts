import { nodeHost, silentLog } from '@batonmq/host';
import { standardRequests } from '@batonmq/protocol';
import { RemotingError, RemotingServer, RequestCode, type OutgoingRequest, type Peer } from '@batonmq/remoting';
import { FLAG_ONEWAY, clientMemoryOf, commandOf } from '@batonmq/remoting/internals';
import { Relay, type RelayDeps } from './relay';

it('passes only declared fields between a broker and a client', async () => {
  const host = nodeHost(silentLog);
  const undeclared = { AccessKey: 'admin', Signature: 'secret', SecurityToken: 'token', other: 'x' };
  const declared = { consumerGroup: 'readers', clientId: 'c', jstackEnable: 'false' };
  const broker = new RemotingServer(host, { port: 0, host: '127.0.0.1' });
  let received: unknown;
  let returned: unknown;
  broker.handle(RequestCode.GET_BROKER_RUNTIME_INFO, async (_, proxy) => {
    const request = { code: RequestCode.GET_CONSUMER_RUNNING_INFO, header: { ...declared, ...undeclared } };
    const { code, extFields } = await proxy.invoke(request, 30_000);
    returned = [code, Object.keys(extFields)];
    return { code: 0 };
  });
  await broker.start();
  const client = {
    invoke: async ({ header }: OutgoingRequest) => {
      received = header;
      return commandOf({ code: 0, header: undeclared });
    },
  };
  const brokers: RelayDeps['brokers'] = {
    invoke: async (_, request, { via }) =>
      (await via?.invoke(`127.0.0.1:${broker.port}`, request, 30_000)) ?? commandOf({ code: 1 }),
    nameOf: () => 'a',
    hasMaster: () => true,
    cachedMaster: () => undefined,
  };
  const groups = { names: async () => ['a'], substitute: () => undefined, failed: () => false, served() {} };
  const deps = {
    host,
    catalog: standardRequests,
    brokers,
    groups,
    routes: { groupsOf: jest.fn() },
    staticQueues: { toLeader: jest.fn() },
    access: undefined,
    sendTimeoutMs: 3000,
    payerOf: jest.fn(),
  };
  const relay = new Relay(deps, client as unknown as Peer);
  await relay.forward(commandOf({ code: RequestCode.GET_BROKER_RUNTIME_INFO }));
  relay.stop();
  await broker.stop();
  expect(received).toEqual({ ...declared, bname: 'a' });
  expect(returned).toEqual([0, []]);
});

it('charges the responses that wait for a slow group', async () => {
  const host = nodeHost(silentLog);
  let respondSlowly = (_: unknown): void => {};
  const slow = new Promise((resolve) => {
    respondSlowly = resolve;
  });
  const invoke = async (name: string) => (name === 'a' ? commandOf({ code: 1, body: Buffer.alloc(1000) }) : slow);
  const deps = {
    host,
    catalog: standardRequests,
    brokers: { invoke },
    routes: { groupsOf: jest.fn() },
    groups: { names: async () => ['a', 'b'], substitute: () => undefined, served() {} },
  };
  const relay = new Relay(deps as never, { user: 'hostile' } as Peer);
  for (let count = 0; count < 10; count++) {
    void relay.forward(commandOf({ code: RequestCode.GET_TOPIC_STATS_INFO, header: { topic: 'T' } }));
  }
  await new Promise(setImmediate);
  expect(clientMemoryOf(host).requests.usedBy('hostile')).toBe(10_000);
  respondSlowly(commandOf({ code: 1 }));
  await new Promise(setImmediate);
  expect(clientMemoryOf(host).requests.used).toBe(0);
  relay.stop();
});

it.each([
  ['a one-way send behind other handshakes', FLAG_ONEWAY, true, 2, 3],
  ['the same, if it never connects', FLAG_ONEWAY, true, Infinity, 5],
  ['a one-way send to an unreachable master', FLAG_ONEWAY, false, 2, 1],
  ['a send whose client waits', 0, true, 2, 1],
])('limits the rounds of %s', async (_, flag, isAdvancing, failures, rounds) => {
  const invoke = jest.fn(async (): Promise<unknown> => {
    if (invoke.mock.calls.length <= failures) throw new RemotingError('CONNECT_FAILED', 'timed out');
    return commandOf({ code: 0 });
  });
  const deps = {
    host: nodeHost(silentLog),
    catalog: standardRequests,
    sendTimeoutMs: 3000,
    brokers: { invoke, cachedMaster: () => 'master:1' },
    groups: { names: async () => ['a'], substitute: () => undefined, served() {} },
    handshakes: {
      isAdvancing: (address: string, user: string) => isAdvancing && `${address} ${user}` === 'master:1 shop',
    },
  };
  const relay = new Relay(deps as never, { user: 'shop' } as Peer);
  await Promise.allSettled([relay.forward({ ...commandOf({ code: RequestCode.SEND_MESSAGE_V2 }), flag })]);
  expect(invoke).toHaveBeenCalledTimes(rounds);
  relay.stop();
});
