import type { ReplicaGroupState } from '../core/replica-group-state';
import type { Event } from '../core/event';
import { FailoverStats } from './failover-stats';

const group = { clusterName: 'c', brokerName: 'a', masterBrokerId: 1, masterEpoch: 2 } as ReplicaGroupState;
const elected = (masterBrokerId: number | undefined, provisional = true): Event => ({
  kind: 'masterElected',
  brokerName: 'a',
  masterBrokerId,
  masterEpoch: 2,
  acceptance: masterBrokerId === undefined ? undefined : provisional ? 'checked' : 'none',
});
const accepted: Event = { kind: 'electionAccepted', brokerName: 'a' };
const history = { newest: () => ({ cause: 'master-lost' }) as never };

describe('FailoverStats', () => {
  const run = (...steps: (Event | 'lost' | 'slave lost' | 'gone' | number)[]): FailoverStats => {
    let nowMs = 0;
    const failoverStats = new FailoverStats({ monotonicMs: () => nowMs });
    for (const step of steps) {
      if (typeof step === 'number') {
        nowMs += step;
      } else if (step === 'gone') {
        failoverStats.applied({ kind: 'brokerDataCleaned', brokerName: 'a', brokerIds: undefined }, undefined, history);
      } else if (typeof step === 'string') {
        failoverStats.lost([{ brokerName: 'a', brokerId: step === 'lost' ? 1 : 2 }], new Map([['a', group]]));
      } else {
        failoverStats.applied(step, group, history);
      }
    }
    return failoverStats;
  };

  it.each([
    ['until the new master serves', ['lost', 100, elected(2), 200, accepted], [0.3]],
    ['while there is no candidate', ['lost', 100, elected(undefined), 900, elected(2), 1000, accepted], [2]],
    ['for one that does not accept', ['lost', 100, elected(2, false)], [0.1]],
    [
      'once, regardless of other lost brokers',
      ['slave lost', 100, accepted, 'lost', 50, 'lost', 50, accepted, accepted],
      [0.1],
    ],
    ['not for a group that is gone', ['lost', 100, 'gone', 100, accepted], []],
  ] as const)('reports the duration: %s', (_, steps, expected) => {
    const { durations } = run(...steps);
    expect(durations.sum).toBeCloseTo(expected[0] ?? 0);
    expect(durations.buckets.reduce((all, one) => all + one, 0)).toBe(expected.length);
  });

  it('counts elections by their cause', () => {
    expect([...run(elected(2), elected(1)).elections]).toEqual([['master-lost', 2]]);
  });
});
