import { withLossOfMaster, type Departure } from './departure';

const NOW_MS = 1_000_000;
const crash = (agoMs: number): Departure[] => [
  { brokerId: 1, reason: 'disconnected', atMs: NOW_MS - agoMs, epoch: 3, acknowledgedOffset: 100 },
];

it.each<[string, Departure[] | undefined, boolean, (number | undefined)[], [string, number] | undefined]>([
  ['a crash that the controller has seen', crash(200), true, [250], ['disconnected', 200]],
  ['a quick restart', undefined, true, [900], undefined],
  ['a crash during a pause of the controller', crash(200), true, [68_000], ['disconnected', 68_000]],
  ['a restart during such a pause', undefined, true, [68_000], ['lost', 68_000]],
  ['a loss before the controller started', undefined, false, [70_000, 68_000, undefined], ['lost', 68_000]],
  ['the same, if no slave knows when', undefined, false, [undefined], ['lost', 0]],
])('dates %s', (_name, departures, wasHeard, lostForMs, expected) => {
  const [departure] = withLossOfMaster(departures, { brokerId: 1, wasHeard, lostForMs, atMs: NOW_MS }) ?? [];
  expect(departure && [departure.reason, NOW_MS - departure.atMs]).toEqual(expected);
});
