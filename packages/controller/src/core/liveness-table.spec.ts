import { retainedEntries } from '@batonmq/simulator/internals';
import { CLUSTER, NAME } from '../../test/group-states';
import { RESTART_WAIT_MS } from './candidates';
import { LivenessTable, LOWEST_PRIORITY, type BrokerKey, type Heartbeat } from './liveness-table';

const key = (brokerId: number, brokerName = NAME, clusterName = CLUSTER): BrokerKey => ({
  clusterName,
  brokerName,
  brokerId,
});
const beat = (brokerId: number, change: Partial<Heartbeat> = {}): Heartbeat => ({
  ...key(brokerId),
  brokerAddr: `10.0.0.${brokerId}:10911`,
  epoch: 1,
  maxOffset: 100,
  confirmOffset: 100,
  timeoutMs: 10_000,
  electionPriority: LOWEST_PRIORITY,
  ...change,
});
const idsOf = (keys: readonly BrokerKey[]): number[] => keys.map(({ brokerId }) => brokerId);
const expired = (table: LivenessTable, nowMs: number): number[] => idsOf(table.expire(nowMs).map((item) => item.key));
const aliveIds = (table: LivenessTable, nowMs: number, name = NAME): number[] =>
  idsOf(table.view(name, nowMs).alive as never);

describe('expiry', () => {
  test('exactly at the timeout a broker is alive, a millisecond later it is not', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 7, 1000);
    expect([table.isAlive(key(1), 11_000), expired(table, 11_000)]).toEqual([true, []]);
    expect([table.isAlive(key(1), 11_001), table.expire(11_001)]).toEqual([false, [{ key: key(1), connection: 7 }]]);
    expect(expired(table, 11_002)).toEqual([]);
  });
  test('a broker without a heartbeat is not alive', () => expect(new LivenessTable().isAlive(key(1), 0)).toBe(false));
  test('timeout 0 is valid for the same millisecond; 10^12 does not overflow', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1, { timeoutMs: 0 }), 1, 1000);
    table.heartbeat(beat(2, { timeoutMs: 10 ** 12 }), 1, 1000);
    expect(aliveIds(table, 1000)).toEqual([1, 2]);
    expect([expired(table, 1001), aliveIds(table, 10 ** 9)]).toEqual([[1], [2]]);
  });
  test('the next deadline is known, so that no scan has to be waited for', () => {
    const table = new LivenessTable();
    expect(table.nextDeadlineMs).toBe(Infinity);
    table.heartbeat(beat(1), 1, 1000);
    table.heartbeat(beat(2, { timeoutMs: 3000 }), 1, 1500);
    expect(table.nextDeadlineMs).toBe(4500);
    table.heartbeat(beat(2, { timeoutMs: 3000 }), 1, 2500);
    expect([expired(table, 4501), table.nextDeadlineMs]).toEqual([[], 5500]);
  });
  test('the same id in another cluster or set is a different broker', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 1, 0);
    expect(table.isAlive(key(1, NAME, 'other'), 0)).toBe(false);
    expect(table.isAlive(key(1, 'broker-b'), 0)).toBe(false);
  });
  test('a heartbeat returns whether the broker became alive', () => {
    const table = new LivenessTable();
    expect(table.heartbeat(beat(1), 1, 0)).toBe(true);
    expect(table.heartbeat(beat(1), 1, 10_000)).toBe(false);
    expect(table.heartbeat(beat(1), 1, 20_001)).toBe(true);
  });
});

describe('known-losses: stale-rank', () => {
  test('a broker that lost its disk has the rank of its newest heartbeat', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1, { epoch: 5, maxOffset: 2 ** 40 }), 1, 0);
    table.heartbeat(beat(1, { epoch: 1, maxOffset: 10, electionPriority: 3, timeoutMs: 500 }), 1, 1);
    expect(table.view(NAME, 2).alive).toEqual([
      { clusterName: CLUSTER, brokerId: 1, epoch: 1, maxOffset: 10, electionPriority: 3 },
    ]);
    expect(table.isAlive(key(1), 502)).toBe(false);
  });
});

describe('known-losses: late-close-deposes', () => {
  test('the old connection’s close comes after the new heartbeat', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 1, 0);
    table.heartbeat(beat(1), 2, 100);
    expect([table.connectionClosed(1, 200), table.isAlive(key(1), 200)]).toEqual([[], true]);
    expect([idsOf(table.connectionClosed(2, 300)), table.isAlive(key(1), 300)]).toEqual([[1], false]);
  });
  test('a late heartbeat does not rebind the broker to its old connection', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 2, 0);
    table.heartbeat(beat(1), 1, 100);
    expect(table.connectionClosed(1, 200)).toEqual([]);
  });
  test('after a loss any open connection will do', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 2, 0);
    table.connectionClosed(2, 100);
    table.heartbeat(beat(1), 1, 200);
    expect(idsOf(table.connectionClosed(1, 300))).toEqual([1]);
  });
  test('a close after the expiry is not reported twice', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1, { timeoutMs: 10 }), 1, 0);
    expect([expired(table, 11), table.connectionClosed(1, 12)]).toEqual([[1], []]);
  });
});

describe('connections', () => {
  test('all brokers of a connection are lost with it', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 1, 0);
    table.heartbeat(beat(1, { brokerName: 'broker-b' }), 1, 0);
    table.heartbeat(beat(2), 2, 0);
    expect(table.connectionClosed(1, 1)).toEqual([key(1), key(1, 'broker-b')]);
    expect(aliveIds(table, 1)).toEqual([2]);
  });
  test('an expired broker’s connection may still serve another', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1, { timeoutMs: 10 }), 1, 0);
    table.heartbeat(beat(2), 1, 0);
    expect([expired(table, 11), table.isUsed(1)]).toEqual([[1], true]);
    table.connectionClosed(1, 12);
    expect(table.isUsed(1)).toBe(false);
  });
  test('a restarted broker is not alive until its next heartbeat', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 1, 0);
    expect([table.forget(key(1), 1), table.forget(key(1), 1), table.isAlive(key(1), 1)]).toEqual([true, false, false]);
    expect([table.heartbeat(beat(1), 2, 2), table.isAlive(key(1), 2)]).toEqual([true, true]);
    expect(table.connectionClosed(1, 3)).toEqual([]);
  });
});

describe('grace period of a new leader', () => {
  test('unseen brokers are not treated as dead', () => {
    const table = new LivenessTable();
    table.startGracePeriod(10_000);
    expect([table.view(NAME, 9999).isInGracePeriod, table.view(NAME, 10_000).isInGracePeriod]).toEqual([true, false]);
  });
  test('a lost broker stays lost for the whole period, whatever its timeout', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1, { timeoutMs: 100 }), 1, 0);
    table.startGracePeriod(10_000);
    expect(expired(table, 101)).toEqual([1]);
    table.expire(9000);
    expect(table.view(NAME, 9000).lost).toEqual([{ clusterName: CLUSTER, brokerId: 1, silentMs: 9000 }]);
    table.expire(10_001);
    expect(table.view(NAME, 10_001).lost).toEqual([]);
  });
  test('a broker lost long ago counts as unseen', () => {
    const table = new LivenessTable();
    table.heartbeat(beat(1), 1, 0);
    table.connectionClosed(1, 1);
    table.expire(10_002);
    expect(table.view(NAME, 10_002).lost).toEqual([]);
  });
});

test('limits the table size', () => {
  const table = new LivenessTable({ brokers: 20, brokersOfOneName: 10 });
  for (let id = 1; id <= 15; id++) table.heartbeat(beat(id), 1, 0);
  expect(table.view(NAME, 0).alive).toHaveLength(10);
  expect(table.heartbeat(beat(20), 1, 0)).toBe(false);
  for (let n = 0; n < 15; n++) table.heartbeat(beat(1, { brokerName: `b${n}` }), 1, 0);
  expect([...table.living(0)]).toHaveLength(20);
  table.expire(20_000);
  expect([...table.living(20_000)]).toHaveLength(0);
  table.expire(40_000);
  expect(table.heartbeat(beat(20), 1, 40_000)).toBe(true);
});

test('a view has every report that elections use', () => {
  const table = new LivenessTable();
  const log = { assignedEpoch: 3, isDamaged: true, hasLostTail: true, sinceRestartMs: 5 };
  const fitness = { unfit: 'deleting', wasUnreachable: true, isLowOnSpace: true, logStart: 10, unexpiredStart: 20 };

  table.heartbeat(beat(1, { ...log, ...fitness, leaving: 'stop' }), 1, 0);

  expect(table.view(NAME, 0).alive).toMatchObject([{ ...log, ...fitness, isStopping: true }]);
});

test('a view shortens a long reason, because it is written to the log', () => {
  const table = new LivenessTable();
  const maxLength = 32;

  table.heartbeat(beat(1, { unfit: 'x'.repeat(maxLength + 1) }), 1, 0);

  expect(table.view(NAME, 0).alive[0]?.unfit).toHaveLength(maxLength);
});

test('a lost broker is listed for as long as an unclean election waits for it', () => {
  const table = new LivenessTable();
  const heardMs = 1000;
  table.heartbeat(beat(1, { timeoutMs: 1 }), 1, heardMs);
  table.connectionClosed(1, heardMs);

  table.expire(heardMs + RESTART_WAIT_MS);

  expect(table.view(NAME, heardMs + RESTART_WAIT_MS).lost).toMatchObject([{ silentMs: RESTART_WAIT_MS }]);
});

test('a scan that deletes nothing makes no room in a full table', () => {
  const table = new LivenessTable({ brokers: 1, brokersOfOneName: 2 });
  table.heartbeat(beat(1), 1, 0);

  table.expire(0);

  expect(table.heartbeat(beat(2), 2, 0)).toBe(false);
});

test('a broker that reconnects is bound to its new connection', () => {
  const table = new LivenessTable();
  table.heartbeat(beat(1), 1, 0);

  table.heartbeat(beat(1), 2, 0);

  expect(table.connectionOf(key(1), 0)).toBe(2);
});

test('nothing remains of a broker that expired long ago', () => {
  const hourMs = 3_600_000;
  const table = new LivenessTable();
  table.heartbeat(beat(1), 7, 0);

  table.expire(hourMs);
  table.expire(2 * hourMs);

  expect(retainedEntries(table)).toBe(0);
});
