import { silentLimits } from '@batonmq/host/internals';
import { Requests, type HeartbeatData } from '@batonmq/protocol';
import type { Peer } from '@batonmq/remoting';
import { Pool } from '@batonmq/remoting/internals';
import { FanOutQueue } from '../limits/fan-out-queue';
import { ClientRegistry } from './client-registry';

const readHeartbeat = (body: Buffer): HeartbeatData => Requests.Heartbeat.body.of({ body });

const principal = { username: undefined, isStillAllowed: () => true };
const payer = new Pool(silentLimits(), 'memory.state', Infinity).payer(undefined);
const sentBy = (peer: Peer) => ({ peer, language: 'JAVA', version: 1, principal, payer });

describe('ClientRegistry', () => {
  let now = 0;
  let changes: string[] = [];
  const clock = { monotonicMs: () => now, wallMs: () => 0 };
  const make = (): ClientRegistry => new ClientRegistry(clock, ({ group }) => changes.push(group));
  const peer = (id: number): Peer => ({ id, close: jest.fn() }) as unknown as Peer;
  const beat = (registry: ClientRegistry, from: Peer, topics: Record<string, number>): void => {
    const subscriptionDataSet = Object.entries(topics).map(([topic, subVersion]) => ({ topic, subVersion }));
    const data = {
      clientID: `client-${from.id}`,
      consumerDataSet: [{ groupName: 'readers', subscriptionDataSet }],
      producerDataSet: [{ groupName: 'producers' }],
    };
    registry.heartbeat(readHeartbeat(Buffer.from(JSON.stringify(data))), sentBy(from), () => true);
  };

  beforeEach(() => {
    now = 0;
    changes = [];
  });

  it('is clustering for as long as one member is, during a release that changes the message model', () => {
    const registry = make();
    const join = (id: number, messageModel: string): string | undefined => {
      const data = { consumerDataSet: [{ groupName: 'readers', messageModel }] };
      registry.heartbeat(readHeartbeat(Buffer.from(JSON.stringify(data))), sentBy(peer(id)), () => true);
      return registry.consumerGroup('readers')?.messageModel;
    };
    expect([join(1, 'BROADCASTING'), join(2, 'CLUSTERING'), join(1, 'BROADCASTING')]).toEqual([
      'BROADCASTING',
      'CLUSTERING',
      'CLUSTERING',
    ]);
    registry.connectionClosed(peer(2));
    expect(registry.consumerGroup('readers')?.messageModel).toBe('BROADCASTING');
    changes = [];
    expect([join(1, 'CLUSTERING'), changes]).toEqual(['CLUSTERING', ['readers']]);
  });

  it('checks changed accounts in slices, and removes the members that it does not reach in time', () => {
    const registry = make();
    const ticks: (() => void)[] = [];
    const fanOut = new FanOutQueue({
      clock,
      timers: { after: () => () => {}, endOfTick: (task) => void ticks.push(task) },
    });
    const isStillAllowed = (request?: () => unknown): boolean => {
      if (request?.() === undefined) return false;
      now += 100;
      return true;
    };
    const data = readHeartbeat(Buffer.from('{"consumerDataSet":[{"groupName":"readers"}]}'));
    ['busy', 'busy', 'busy', 'other'].forEach((username, id) =>
      registry.heartbeat(data, { ...sentBy(peer(id)), principal: { username, isStillAllowed } }, () => true),
    );
    beat(registry, peer(4), {});
    registry.removeRevoked(fanOut);
    expect(now).toBe(100);
    for (let count = 0; count < 2; count++) ticks.shift()?.();
    registry.removeRevoked(fanOut);
    expect([...(registry.consumerGroup('readers')?.connections.keys() ?? [])]).toEqual([0, 1, 3, 4]);
  });

  it('expires the producer group of a proxy without closing the connection that its users share', () => {
    const registry = make();
    const proxy = peer(1);
    const data = { clientID: 'proxy', producerDataSet: [{ groupName: 'Dropped' }], consumerDataSet: [] };
    registry.heartbeat(
      readHeartbeat(Buffer.from(JSON.stringify(data))),
      { ...sentBy(proxy), isProxy: true },
      () => true,
    );
    registry.expire();
    expect(registry.producerGroup('Dropped')).toBeDefined();
    now = 120_001;
    registry.expire();
    expect(proxy.close).not.toHaveBeenCalled();
    expect(registry.producerGroup('Dropped')).toBeUndefined();
  });

  it('notifies only when members or topics change', () => {
    const registry = make();
    const one = peer(1);
    const two = peer(2);
    beat(registry, one, { A: 1 });
    beat(registry, one, { A: 1 });
    beat(registry, one, { A: 2 });
    expect(changes).toHaveLength(1);
    beat(registry, two, { A: 2 });
    beat(registry, two, { A: 2, B: 2 });
    beat(registry, two, { B: 2 });
    expect(changes).toHaveLength(4);
    expect([...(registry.consumerGroup('readers')?.subscriptions.keys() ?? [])]).toEqual(['B']);
    registry.connectionClosed(one);
    expect(changes).toHaveLength(5);
    registry.unregister(two, 'producers', 'readers');
    expect(changes).toHaveLength(6);
    expect(registry.consumerGroup('readers')).toBeUndefined();
    expect(registry.producerGroup('producers')).toBeUndefined();
  });

  it('keeps the newer of two subscriptions', () => {
    const registry = make();
    beat(registry, peer(1), { A: 5 });
    beat(registry, peer(2), { A: 4 });
    expect(registry.consumerGroup('readers')?.subscriptions.get('A')?.subVersion).toBe(5);
  });

  it('leaves out consumers that are not accepted', () => {
    const registry = make();
    const data = readHeartbeat(Buffer.from('{"clientID":"c","consumerDataSet":[{"groupName":"readers"}]}'));
    registry.heartbeat(data, sentBy(peer(1)), () => false);
    expect([registry.consumerGroup('readers'), changes]).toEqual([undefined, []]);
  });

  it('removes a closed connection only from its own groups', () => {
    const registry = make();
    const one = peer(1);
    const many = peer(2);
    const looked = jest.spyOn(Map.prototype, 'keys');
    beat(registry, one, { A: 1 });
    beat(registry, many, { A: 1 });
    looked.mockClear();
    registry.connectionClosed(peer(3));
    registry.connectionClosed(one);
    const groupsListed = looked.mock.calls.length;
    looked.mockRestore();
    expect(groupsListed).toBe(0);
    expect([...(registry.consumerGroup('readers')?.connections.keys() ?? [])]).toEqual([2]);
    expect([...(registry.producerGroup('producers')?.keys() ?? [])]).toEqual([2]);
  });

  it('closes connections without a heartbeat for 120 s', () => {
    const registry = make();
    const silent = peer(1);
    const lively = peer(2);
    beat(registry, silent, { A: 1 });
    beat(registry, lively, { A: 1 });
    now = 120_000;
    beat(registry, lively, { A: 1 });
    registry.expire();
    expect(silent.close).not.toHaveBeenCalled();
    now = 120_001;
    registry.expire();
    expect(silent.close).toHaveBeenCalled();
    expect(lively.close).not.toHaveBeenCalled();
  });
});

it('limits the groups per heartbeat', () => {
  const groups = (count: number) => Array.from({ length: count }, (_, at) => ({ groupName: `g${at}` }));
  const read = (producers: number, consumers: number) =>
    readHeartbeat(
      Buffer.from(JSON.stringify({ producerDataSet: groups(producers), consumerDataSet: groups(consumers) })),
    );
  expect(read(500, 500).consumerDataSet).toHaveLength(500);
  expect(() => read(500, 501)).toThrow('1001 groups in one heartbeat, at most 1000');
});
