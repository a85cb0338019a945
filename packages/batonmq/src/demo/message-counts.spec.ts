import { isSuccessful, type DemoResult } from './demo';
import { MessageCounts } from './message-counts';

describe('MessageCounts', () => {
  it('counts lost and duplicated messages', () => {
    const counts = new MessageCounts();
    const numbers = [counts.next(), counts.next(), counts.next()];
    expect(numbers).toEqual([0, 1, 2]);
    counts.acknowledge(0);
    counts.acknowledge(2);
    counts.consume(0, 1);
    counts.consume(0, 2);
    counts.consume(1, 3);
    expect(counts).toMatchObject({ sent: 3, acknowledged: 2, consumed: 2, duplicated: 1, lastConsumedMs: 3 });
    expect(counts.missing()).toBe(1);
  });
});

describe('the exit code of the demo', () => {
  const failover = { killed: 'b/1', elected: 'broker-a/2', epoch: 2, toFirstAckMs: 1, toRouteMs: 1, toBackInSyncMs: 1 };
  const good: DemoResult = {
    failovers: [failover],
    sent: 9,
    acknowledged: 8,
    consumed: 8,
    lost: 0,
    duplicated: 3,
    inSync: ['broker-a/1', 'broker-a/2'],
    clusterUpMs: 1,
    rssMb: {},
  };
  it.each([
    ['all promises kept', good, true],
    ['one acknowledged message lost', { ...good, lost: 1 }, false],
    ['nothing acknowledged', { ...good, acknowledged: 0 }, false],
    ['a failover missing', { ...good, failovers: [] }, false],
  ])('%s', (_what, result, expected) => {
    expect(isSuccessful(result, 1)).toBe(expected);
  });
});
