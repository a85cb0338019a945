import { NODE_BIT, type TimerNode } from './files/timer-node';
import { firstPendingOffset } from './first-pending';

const BEFORE_MS = 5000;
const RECORDS = [100, 200, 300];

const node = (phy: number, slotMs: number, bits = 0): TimerNode => ({ phy, slotMs, bits, size: 100, topicHash: 0 });
const delivered = (phy: number): TimerNode => node(phy, BEFORE_MS - 1000);
const pending = (phy: number): TimerNode => node(phy, BEFORE_MS);
const rolled = (phy: number): TimerNode => node(phy, BEFORE_MS - 1000, NODE_BIT.roll);

it.each([
  { name: 'all are delivered', nodes: RECORDS.map(delivered), replayed: [], read: [] },
  { name: 'one is pending', nodes: [delivered(100), pending(200), delivered(300)], replayed: [200, 300], read: [] },
  { name: 'one was due at once', nodes: [delivered(100), delivered(300)], replayed: [], read: [200] },
  { name: 'one is rolled', nodes: [delivered(100), rolled(200), delivered(300)], replayed: [], read: [200] },
  {
    name: 'we would roll one later',
    nodes: [delivered(100), rolled(200)],
    open: 200,
    replayed: [200, 300],
    read: [200],
  },
  { name: 'the timer log is lost', nodes: [], open: 200, replayed: [200, 300], read: [100, 200] },
  { name: 'a record was replaced', nodes: [...RECORDS.map(delivered), pending(200)], replayed: [200, 300], read: [] },
  { name: 'a pending one has expired', nodes: [pending(0), ...RECORDS.map(delivered)], replayed: [], read: [] },
])('replays $replayed if $name', ({ nodes, open, replayed, read }) => {
  const isDone = jest.fn((phy: number) => phy !== open);
  const from = firstPendingOffset({ records: RECORDS, below: 301, beforeMs: BEFORE_MS, nodes: nodes.values(), isDone });
  expect(RECORDS.filter((phy) => phy >= from)).toEqual(replayed);
  expect(isDone.mock.calls.flat()).toEqual(read);
});

it('leaves the rest to the replay after 2,000 reads', () => {
  const records = Array.from({ length: 5000 }, (_, phy) => phy);
  expect(
    firstPendingOffset({ records, below: 5000, beforeMs: BEFORE_MS, nodes: [].values(), isDone: () => true }),
  ).toBe(2000);
});
