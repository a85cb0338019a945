import { silentLog } from '@batonmq/host';
import type { Peer } from '@batonmq/remoting';
import { CLUSTER, NAME } from '../../test/group-states';
import { LOWEST_PRIORITY } from '../core/liveness-table';
import { BrokerLiveness } from './broker-liveness';

/** Simulates a process stall: the clock advances without firing timers. */
class StallingHost {
  nowMs = 0;
  readonly log = silentLog;
  readonly clock = { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs };
  private due: { atMs: number; task: () => void }[] = [];
  readonly timers = {
    after: (delayMs: number, task: () => void) => {
      const timer = { atMs: this.nowMs + delayMs, task };
      this.due.push(timer);
      return () => {
        this.due = this.due.filter((other) => other !== timer);
      };
    },
    every: () => () => {},
    endOfTick: () => {},
  };

  stall(ms: number): void {
    this.nowMs += ms;
  }

  pass(ms: number): void {
    const untilMs = this.nowMs + ms;
    for (;;) {
      const next = this.due.sort((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined || next.atMs > untilMs) break;
      this.due.shift();
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.task();
    }
    this.nowMs = Math.max(this.nowMs, untilMs);
  }
}

const peer = { id: 1, remote: 'x:1', closed: false, close: () => {} } as unknown as Peer;
const key = { clusterName: CLUSTER, brokerName: NAME, brokerId: 1 };
const heartbeat = {
  ...key,
  brokerAddr: 'x:1',
  epoch: 1,
  maxOffset: 1,
  confirmOffset: 1,
  timeoutMs: 10_000,
  electionPriority: LOWEST_PRIORITY,
};

const setUp = () => {
  const broker = { isReachable: true };
  const host = new StallingHost();
  const lost: number[] = [];
  const listener = {
    lost: (brokers: readonly { brokerId: number }[]) => void lost.push(...brokers.map(({ brokerId }) => brokerId)),
    appeared: () => {},
    groupOf: () => undefined,
    isReachable: async () => broker.isReachable,
  };
  const liveness = new BrokerLiveness(host, 5000, listener);
  liveness.heartbeat(heartbeat, peer);
  return { host, lost, liveness, broker };
};

// Known loss `hung-master`: the connection stays open, so only the timeout detects it.
test('a silent broker is lost one millisecond after the timeout', () => {
  const { host, lost, liveness } = setUp();
  host.pass(10_000);
  expect([lost, liveness.isAlive(key)]).toEqual([[], true]);
  host.pass(1);
  expect([lost, liveness.isAlive(key)]).toEqual([[1], false]);
});

describe('heartbeats for the same broker on another connection', () => {
  let other: Peer;
  beforeEach(() => {
    other = { ...peer, id: 2 } as unknown as Peer;
  });
  const settled = async () => {
    for (let i = 0; i < 5; i++) await Promise.resolve();
  };

  test.each<[string, boolean, number[]]>([
    ['the broker is reachable: it reconnected', true, []],
    ['the broker is unreachable: they are forged', false, [1]],
  ])('%s', async (_name, there, expected) => {
    const { lost, liveness, broker } = setUp();
    liveness.heartbeat(heartbeat, other);
    await settled();
    expect(liveness.hasOtherConnection(key, other)).toBe(true);
    broker.isReachable = there;
    liveness.peerClosed(peer);
    await settled();
    expect([lost, liveness.isAlive(key)]).toEqual([expected, there]);
  });

  test('if the broker cannot be probed, the newest connection counts, as in RocketMQ', async () => {
    const { lost, liveness, broker } = setUp();
    broker.isReachable = false;
    liveness.heartbeat(heartbeat, other);
    await settled();
    liveness.peerClosed(peer);
    expect([lost, liveness.isAlive(key)]).toEqual([[], true]);
    liveness.peerClosed(other);
    expect(lost).toEqual([1]);
  });

  test('the forged heartbeat arrives first, and the real broker dies', async () => {
    const { lost, liveness, broker } = setUp();
    liveness.heartbeat(heartbeat, other);
    await settled();
    broker.isReachable = false;
    (other as { closed: boolean }).closed = true;
    liveness.peerClosed(other);
    await settled();
    expect(lost).toEqual([1]);
  });

  test('their log position is ignored', () => {
    const { liveness } = setUp();
    liveness.heartbeat({ ...heartbeat, maxOffset: 1e12 }, other);
    expect(liveness.view(NAME).alive).toMatchObject([{ maxOffset: 1 }]);
  });
});

describe('known-losses: busy-is-not-dead: the controller stalls for longer than the heartbeat timeout', () => {
  test('a request read before the heartbeats sees all brokers as alive', () => {
    const { host, liveness } = setUp();
    host.stall(30_000);
    expect([liveness.isAlive(key), liveness.view(NAME).alive.length]).toEqual([true, 1]);
  });
  test('heartbeats that waited are read first', () => {
    const { host, lost, liveness } = setUp();
    host.stall(30_000);
    host.pass(0);
    expect([lost, liveness.isAlive(key)]).toEqual([[], true]);
    liveness.heartbeat(heartbeat, peer);
    host.pass(9000);
    expect([lost, liveness.isAlive(key)]).toEqual([[], true]);
  });
  test('a broker that has reconnected meanwhile is not lost', () => {
    const { host, lost, liveness } = setUp();
    host.stall(30_000);
    liveness.peerClosed(peer);
    host.pass(0);
    liveness.heartbeat(heartbeat, { ...peer, id: 2 } as unknown as Peer);
    host.pass(9000);
    expect([lost, liveness.isAlive(key)]).toEqual([[], true]);
  });
  test('the stall is noticed although it began just before an expiry, and a heartbeat is read first', () => {
    const { host, lost, liveness } = setUp();
    host.pass(9900);
    host.stall(30_000);
    liveness.heartbeat(heartbeat, peer);
    liveness.peerClosed(peer);
    liveness.heartbeat(heartbeat, { ...peer, id: 2 } as unknown as Peer);
    host.pass(9000);
    expect([lost, liveness.isAlive(key)]).toEqual([[], true]);
  });
  test('a broker whose connection has closed meanwhile is lost when the controller has listened for as long again', () => {
    const { host, lost, liveness } = setUp();
    host.stall(7000);
    liveness.peerClosed(peer);
    host.pass(6800);
    expect(lost).toEqual([]);
    host.pass(200);
    expect([lost, liveness.isAlive(key)]).toEqual([[1], false]);
  });
  test('a long stall is forgiven although short ones have preceded it', () => {
    const { host, lost } = setUp();
    for (const ms of [400, 400, 400, 400, 400, 104_000]) {
      host.stall(ms);
      host.pass(0);
    }
    host.pass(9000);
    expect(lost).toEqual([]);
  });
  test('a process that is always late still loses a silent broker', () => {
    const { host, lost } = setUp();
    for (let stalls = 0; stalls < 70; stalls++) {
      host.stall(30_000);
      host.pass(0);
    }
    expect(lost).toEqual([1]);
  });
  test('a broker that really was silent is lost ten seconds later', () => {
    const { host, lost } = setUp();
    host.stall(30_000);
    host.pass(10_000);
    expect(lost).toEqual([1]);
  });
});

describe('a connection that the broker has given up', () => {
  const other = { ...peer, id: 2 } as unknown as Peer;

  test('may end before the next one is read', () => {
    const { host, lost, liveness } = setUp();
    liveness.reconnects(key, peer);
    liveness.peerClosed(peer);
    host.pass(9000);
    liveness.heartbeat(heartbeat, other);
    host.pass(9000);
    expect(lost).toEqual([]);

    liveness.peerClosed(other);
    expect(lost).toEqual([1]);
  });

  test('may be read after the next one, while the broker is too slow for a probe', async () => {
    const { host, lost, liveness, broker } = setUp();
    const abandoned = { ...other, closed: false };
    liveness.heartbeat(heartbeat, abandoned);
    await Promise.resolve();

    broker.isReachable = false;
    liveness.reconnects(key, abandoned);
    abandoned.closed = true;
    liveness.peerClosed(abandoned);
    host.pass(1000);
    await Promise.resolve();

    expect(lost).toEqual([]);
  });

  test('keeps a dead broker alive only until its heartbeat expires', () => {
    const { host, lost, liveness } = setUp();
    liveness.reconnects(key, peer);
    liveness.peerClosed(peer);
    host.pass(10_001);
    expect(lost).toEqual([1]);
  });
});
