import { nodeHost, silentLog } from '@batonmq/host';
import { pair, type StoredMessage } from '@batonmq/message';
import { MemoryDisk } from '@batonmq/simulator';
import { deleteKey } from '../../core/records/timed-properties';
import { TimerStore } from './files/timer-store';
import type { Slot } from './files/timer-wheel';
import { SlotDelivery, type SlotPorts } from './slot-delivery';
import { TimerOutput } from './timer-output';

const slotMs = 1_700_000_000_000;
const output = new TimerOutput({ host: nodeHost(silentLog) } as never, {} as never);
const keyOf = (phy: number): string => String(phy).padStart(400, 'k');

/** Every 50th node is a marker. It recalls the message at the same distance from the other end of the slot. */
function slotOf(count: number, from = 0, below = count, size = 1) {
  const isMarker = (phy: number): boolean => phy % 50 === 7;
  const shape = { precisionMs: 1000, slots: 300, windowSlots: 200 };
  const options = { storePathRootDir: '/s', shape, mappedFileSizeTimerLog: 100_000 };
  const timers = new TimerStore({ files: new MemoryDisk().boot(), log: silentLog }, options);
  const all = Array.from({ length: count }, (_, phy) => phy);
  for (const phy of all) {
    timers.link({ phy, size, storeTimestamp: slotMs, dueMs: slotMs, topic: 'T', remove: isMarker(phy) }, undefined);
  }
  const delivered: number[] = [];
  const ports: SlotPorts = {
    hasBudget: true,
    message: ({ phy }) => {
      const key = isMarker(phy)
        ? pair('TIMER_DEL_UNIQKEY', deleteKey('T', keyOf(count - phy)))
        : pair('UNIQ_KEY', keyOf(phy));
      return { physicalOffset: phy, bodyCrc: 1, properties: pair('REAL_TOPIC', 'T') + key } as StoredMessage;
    },
    postpone: () => false,
    deliver: ({ physicalOffset }) => delivered.push(physicalOffset) > 0,
    deleted: () => {},
    digest: (key) => output.digest(key),
  };
  const delivery = new SlotDelivery(timers.readSlot(timers.wheel.slots[0] as Slot), { slotMs, from, below }, ports);
  const expected = all.slice(from, below).filter((phy) => !isMarker(phy) && !isMarker(count - phy));
  return { log: timers.log, ports, delivery, delivered, expected };
}

it.each([
  [1, 0, 1],
  [2000, 0, 2000],
  [2001, 0, 2001],
  [8000, 3999, 4001],
  [8000, 8000, 8000],
])('delivers a slot of %i from %i to %i in order, without the recalled messages', (count, from, below) => {
  const { delivery, delivered, expected } = slotOf(count, from, below);
  while (delivery.step(256, true) !== 'done');
  expect(delivered).toEqual(expected);
});

it('keeps neither the whole list nor the keys of its markers in memory', () => {
  const { delivery, delivered } = slotOf(20_000);
  while (delivered.length === 0) delivery.step(256, true);
  const state = JSON.stringify(delivery, (name, value: unknown) =>
    name === 'log' ? undefined : value instanceof Set ? [...value] : value,
  );
  expect(state.length).toBeLessThan(120_000);
});

it('skips nothing when a read fails within a part', () => {
  const { log, delivery, delivered, expected } = slotOf(4500);
  const node = log.node.bind(log);
  let reads = 0;
  let failures = 0;
  log.node = (position) => {
    if (++reads % 1700 === 0 && failures < 5) throw new Error('EIO');
    return node(position);
  };
  for (let isDone = false; !isDone;) {
    try {
      isDone = delivery.step(256, true) === 'done';
    } catch {
      failures++;
    }
  }
  expect([failures, delivered]).toEqual([5, expected]);
});

it('detects damage that appears after the first pass', () => {
  const { log, delivery, delivered } = slotOf(2500);
  while (delivered.length === 0) delivery.step(256, true);
  const node = log.node.bind(log);
  log.node = (position) => (node(position)?.phy === 1000 ? undefined : node(position));
  expect(() => delivery.step(2500, true)).toThrow('does not have the list');
  expect(delivery.doneBelow).toBe(500);
});

it('limits the bytes that a step reads without delivering them', () => {
  const { ports, delivery } = slotOf(1000, 0, 1000, 1 << 20);
  const read = jest.spyOn(ports, 'message');
  expect([delivery.step(256, true), read.mock.calls.length]).toEqual(['more', 4]);
});
