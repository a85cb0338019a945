import { defaultsOf } from '@batonmq/config';
import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { clientKeyOf, type Call } from '../src/call';
import { Sessions } from '../src/clients/sessions';
import { Telemetry } from '../src/clients/telemetry';
import { DEFAULT_GROUP, type GroupSettings } from '../src/cluster/group-settings';
import { codecOf } from '../src/grpc/service';
import { ClientCommands } from '../src/operators/client-commands';
import { MessageType, type Settings, type TelemetryCommand } from '../src/proto/messaging.gen';
import { proxyConfig, type ProxySettings } from '../src/settings';

const MINUTE = 60_000;

function setUp(language = 'JAVA', group: GroupSettings = DEFAULT_GROUP) {
  const world = new World({ seed: 1 });
  const host = world.machine('proxy').boot();
  const config = defaultsOf(proxyConfig) as ProxySettings;
  const sessions = new Sessions(host, config.channelExpiredTimeout, new Pool(silentLimits(), 'memory.state', 1 << 28));
  sessions.start();
  const metadataCache = {
    group: async () => group,
    currentGroup: async () => group,
    typesOf: async () => [MessageType.TRANSACTION],
  };
  const transactions = new Set<string>();
  const telemetry = new Telemetry(host, sessions, metadataCache, transactions, new ClientCommands(host), config);
  const call: Call = { clientId: 'c', language, version: '5', remote: 'x:1', deadlineMs: 0, cancelled: false };
  const told: Settings[] = [];
  const { encode, decode } = codecOf('TelemetryCommand');
  const line = {
    send(command: object): boolean {
      told.push((decode(encode(command)) as TelemetryCommand).settings as Settings);
      return true;
    },
    end() {},
  };
  const take = (command: object): Promise<void> =>
    telemetry.take(decode(encode(command)) as TelemetryCommand, call, line);
  return { world, host, call, metadataCache, sessions, transactions, told, take };
}

const subscriber = { settings: { subscription: { group: { name: 'g' }, subscriptions: [{ topic: { name: 't' } }] } } };
const publisher = { settings: { publishing: { topics: [{ name: 't' }] } } };

describe('telemetry', () => {
  it("gives a consumer its group's retries, order and batches", async () => {
    const { told, take } = setUp('JAVA', { ...DEFAULT_GROUP, isOrdered: true, maxAttempts: 4 });
    await take(subscriber);
    expect(told).toHaveLength(1);
    expect(told[0]?.subscription).toMatchObject({ fifo: true, receiveBatchSize: 32 });
    expect(told[0]?.backoffPolicy?.maxAttempts).toBe(4);
    expect(told[0]?.backoffPolicy?.customizedBackoff?.next).toHaveLength(18);
  });

  it('resends settings to the Node.js client, with an exponential retry policy', async () => {
    const { world, told, take } = setUp('HTTP');
    await take(subscriber);
    expect(told[0]?.backoffPolicy?.exponentialBackoff?.multiplier).toBe(2);
    await world.run(MINUTE, () => false);
    expect(told).toHaveLength(5);
  });

  it('resends only the latest settings', async () => {
    const { world, told, take } = setUp('HTTP');
    for (let count = 0; count < 10; count++) await take(subscriber);
    await world.run(MINUTE, () => false);
    expect(told).toHaveLength(10 + 4);
  });

  it("looks up a producer's topics one at a time", async () => {
    const { metadataCache, take } = setUp();
    const typesOf = jest.spyOn(metadataCache, 'typesOf').mockReturnValue(new Promise(() => {}));
    await take({ settings: { publishing: { topics: [{ name: 'a' }, { name: 'b' }] } } });
    expect(typesOf).toHaveBeenCalledTimes(1);
  });

  it.each([
    ['a name with a blank', { 'a b': 'c' }],
    ['a long value', { a: 'c'.repeat(257) }],
    ['too many', Object.fromEntries(Array.from({ length: 33 }, (_, at) => [`a${at}`, 'c']))],
  ])('rejects client properties: %s', async (_what, clientProperties) => {
    const taken = setUp().take({ settings: { ...publisher.settings, clientProperties } });
    await expect(taken).rejects.toMatchObject({ code: 'INVALID_CLIENT_PROPERTIES' });
  });

  it('tracks a transactional producer until its session times out after two minutes', async () => {
    const { world, call, sessions, transactions, take } = setUp();
    await take(publisher);
    await take(publisher);
    expect([...transactions]).toEqual(['t']);
    expect(sessions.producersOf('t')).toHaveLength(1);
    await world.run(MINUTE, () => false);
    expect(sessions.touch(call)).toBe(true);
    await world.run(1.5 * MINUTE, () => false);
    expect(sessions.producersOf('t')).toHaveLength(1);
    await world.run(1.5 * MINUTE, () => false);
    expect(sessions.producersOf('t')).toEqual([]);
    expect(sessions.touch(call)).toBe(false);
  });
});

it('sweeps slow sessions in separate ticks', async () => {
  const { world, host, call, sessions, take } = setUp();
  for (const clientId of ['a', 'b', 'c']) {
    Object.assign(call, { clientId });
    await take(subscriber);
  }
  await world.run(2 * MINUTE + 5000);
  const endOfTick = jest.spyOn(host.timers, 'endOfTick').mockImplementation(() => {});
  let nowMs = host.clock.monotonicMs() + MINUTE;
  jest.spyOn(host.clock, 'monotonicMs').mockImplementation(() => {
    nowMs += 20;
    return nowMs;
  });
  for (const left of [2, 1, 0]) {
    await world.run(MINUTE);
    expect(sessions.consumersOf('g')).toHaveLength(left);
    expect(sessions.hasConsumers('g')).toBe(left > 0);
    endOfTick.mock.lastCall?.[0]();
  }
});

it('offers a transaction check to 64 producers, and the next check to the following ones', async () => {
  const { call, sessions, take } = setUp();
  for (let id = 0; id < 100; id++) {
    Object.assign(call, { clientId: `c${id}` });
    await take(publisher);
  }
  const asked: string[] = [];
  for (const takes of [false, true]) {
    sessions.offerToProducers('t', ({ clientId }) => {
      asked.push(clientId);
      return takes;
    });
  }
  expect(asked).toEqual(Array.from({ length: 65 }, (_, id) => `c${id}`));
});

it('keeps sweeping after a session has failed', async () => {
  const { world, call, sessions, take } = setUp();
  sessions.onLeave(() => {
    throw new Error('injected by the test');
  });
  for (const clientId of ['a', 'b']) {
    Object.assign(call, { clientId });
    await take(subscriber);
  }
  await world.run(3 * MINUTE);
  expect(sessions.size).toBe(0);
});

it('queues one lookup for a client, however often it replaces its settings, and none after it has left', async () => {
  const { world, call, metadataCache, sessions, take } = setUp();
  let respond = (_: never[]): void => {};
  const typesOf = jest.spyOn(metadataCache, 'typesOf').mockReturnValueOnce(
    new Promise((resolve) => {
      respond = resolve;
    }),
  );
  Object.assign(call, { credentials: { accessKey: 'u' } });
  for (let id = 0; id < 100; id++) {
    Object.assign(call, { clientId: 'stays' });
    await take(publisher);
    Object.assign(call, { clientId: `leaves${id}` });
    await take(publisher);
    sessions.unregister(clientKeyOf(call));
  }
  const visits = jest.spyOn(sessions, 'of');
  respond([]);
  await world.run(1);
  expect([typesOf.mock.calls.length, visits.mock.calls.length]).toEqual([2, 2]);
});
