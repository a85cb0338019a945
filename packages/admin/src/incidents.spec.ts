import type { Election } from '@batonmq/protocol';
import { incidentsOf, lossOf } from './incidents';

const election = (fields: object): Election =>
  ({ brokerName: 'a', sinceMs: 1, lastMasterBrokerId: 1, truncations: [], ...fields }) as unknown as Election;
const truncated = (brokerId: number, bytes: number, confirmedBytes = 0) => ({
  truncations: [{ brokerId, bytes, confirmedBytes }],
});

it.each([
  ['a clean election', {}, { verdict: 'none' }],
  ['an unacknowledged tail', truncated(1, 90), { verdict: 'none' }],
  ['a confirmed tail', truncated(1, 90, 40), { verdict: 'lost', bytes: 40 }],
  ['a forced election', { lossRisk: 'forced' }, { verdict: 'possible' }],
  ['a forced election of a shorter log', { lossRisk: 'forced', missingBytes: 70 }, { verdict: 'lost', bytes: 70 }],
  ['a master that is still down', { lossRisk: 'unreplicated' }, { verdict: 'possible' }],
  ['a master that had more', { lossRisk: 'unreplicated', ...truncated(1, 90) }, { verdict: 'lost', bytes: 90 }],
  ['a master that had no more', { lossRisk: 'unreplicated', ...truncated(1, 0) }, { verdict: 'none' }],
  ['a slave that had no more', { lossRisk: 'unreplicated', ...truncated(3, 0) }, { verdict: 'possible' }],
  ['a Java master', { lossRisk: 'unknown', ...truncated(3, 90) }, { verdict: 'unknown' }],
])('the loss of %s', (_, fields, loss) => expect(lossOf(election(fields))).toEqual(loss));

it('groups the steps of an incident, and keeps their worst loss', () => {
  const third = election({ sinceMs: 9 });
  const other = election({ brokerName: 'b' });
  const second = election({ masterEpoch: 3 });
  const first = election({ lossRisk: 'forced' });
  expect(incidentsOf([third, second, other, first])).toMatchObject([
    { steps: [third], loss: { verdict: 'none' } },
    { steps: [first, second], loss: { verdict: 'possible' } },
    { steps: [other], loss: { verdict: 'none' } },
  ]);
});

it.each([
  ['master-disconnected', 9, true],
  ['master-lost', 9, false],
  ['master-restarted', 9, false],
  ['master-lost', 5, true],
])('an incident with the cause %s since %d has a known start: %s', (cause, sinceMs, isStartKnown) =>
  expect(incidentsOf([election({ cause, sinceMs, timeMs: 9, formerMasterBrokerId: 1 })])).toMatchObject([
    { isStartKnown },
  ]),
);
