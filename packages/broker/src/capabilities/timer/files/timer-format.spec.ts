import { runToCompletion } from '@batonmq/host/internals';
import { javaHash } from '@batonmq/message';
import { decodeTimerCheckpoint, encodeTimerCheckpoint } from './timer-checkpoint';
import { NODE_BIT, NodeView, blankNode, lastNodePosition, writeNode } from './timer-node';
import { WHEEL_SLOTS, assignSlot, wheelShape } from './slot-assignment';
import { SLOT_BYTES, TimerWheel } from './timer-wheel';

const hex = (text: string): Buffer => Buffer.from(text.replace(/\s/g, ''), 'hex');

describe('a node of the timer log', () => {
  // store-format.md 12.3: written at 1700000000000 for 10 s later, record of 170 bytes at 0x40001000, topic TopicTest.
  const BYTES = hex(`00000034 ffffffffffffffff 00000001 0000018bcfe56800 00002710
                     0000000040001000 000000aa 51d54b4c 0000000000000000`);

  it('matches the RocketMQ encoding', () => {
    const hash = javaHash('TopicTest');
    BYTES.writeInt32BE(hash, 40);
    const node = Buffer.alloc(52);
    writeNode(node, 0, -1, NODE_BIT.always, 1_700_000_000_000, 1_700_000_010_000, 0x4000_1000, 170, hash);
    expect(node).toEqual(BYTES);
    const view = new NodeView();
    expect(view.read(BYTES, 0, 52)).toBe('node');
    expect(view).toMatchObject({ previous: -1, bits: 1, slotMs: 1_700_000_010_000, phy: 0x4000_1000, size: 170 });
  });

  it.each([
    ['zeros', Buffer.alloc(52), 'bad'],
    ['another size', Buffer.concat([hex('00000033'), BYTES.subarray(4)]), 'bad'],
    ['unknown bits', Buffer.concat([BYTES.subarray(0, 12), hex('00000010'), BYTES.subarray(16)]), 'bad'],
    ['a truncated node', BYTES.subarray(0, 51), 'bad'],
    ['a blank node', blankNode(16), 'blank'],
  ])('%s', (_what, bytes, kind) => expect(new NodeView().read(bytes, 0, bytes.length)).toBe(kind));

  it.each([16, 24, 32, 36])('rejects a node of which only %i bytes were written', (written) => {
    const bytes = Buffer.alloc(52);
    writeNode(bytes, 0, -1, NODE_BIT.always, 1000, 2000, 4096, 200, 7);
    expect(new NodeView().read(bytes.fill(0, written), 0, bytes.length)).toBe('bad');
  });

  it('ends a 100 MiB file with a 16-byte blank node', () => {
    expect(lastNodePosition(104_857_600)).toBe(104_857_600 - 16 - 52);
    expect(blankNode(16)).toEqual(hex('00000010 0000000000000000 cbd43194'));
  });
});

describe('slot assignment', () => {
  const day = 86_400_000;
  it.each([
    ['at once', 0, 0, false],
    ['in a second', 1000, 1000, false],
    ['two days less a slot', 2 * day - 1000, 2 * day - 1000, false],
    ['two days: rolled in the middle of the window', 2 * day, day, true],
    ['a slot less than a third beyond', 2 * day + 57_600_000 - 1000, day, true],
    ['a third beyond: rolled at the end', 2 * day + 57_600_000, 2 * day, true],
    ['three days', 3 * day, 2 * day, true],
  ])('%s', (_what, delay, slot, roll) => {
    const shape = wheelShape(1000, 172_800);
    expect(assignSlot(1_700_000_000_000 + delay, 1_700_000_000_000, shape)).toEqual({
      slotMs: 1_700_000_000_000 + slot,
      roll,
    });
  });

  it.each([
    [1000, 172_800, 172_800],
    [1000, 1, WHEEL_SLOTS - 60],
    [1000, WHEEL_SLOTS, WHEEL_SLOTS - 60],
    [60_000, 172_800, 35_791],
  ])('precision %i with a window of %i slots: %i', (precision, wanted, window) =>
    expect(wheelShape(precision, wanted).windowSlots).toBe(window),
  );
});

describe('the wheel', () => {
  const shape = wheelShape(1000, 172_800);
  const nodeAt = (slotMs: number, bits = 0) => ({ slotMs, bits, phy: 0, size: 1, topicHash: 0 });

  it('matches the file size and slot layout of RocketMQ', () => {
    const wheel = new TimerWheel(shape);
    expect(wheel.fileBytes).toBe(38_707_200);
    wheel.link(nodeAt(1_700_000_010_000), 52);
    wheel.link(nodeAt(1_700_000_010_000), 156);
    wheel.link(nodeAt(1_700_000_011_000, NODE_BIT.remove), 208);
    const position = (1_700_000_010 % (2 * WHEEL_SLOTS)) * SLOT_BYTES;
    const page = Buffer.alloc(4096);
    hex(`000000006553f10a 0000000000000034 000000000000009c 00000002 00000000
         000000006553f10b 00000000000000d0 00000000000000d0 ffffffff 00000000`).copy(page, position % 4096);
    expect(runToCompletion(wheel.takeChanged())).toEqual([{ at: position - (position % 4096), bytes: page }]);
    expect(runToCompletion(wheel.takeChanged())).not.toEqual([]);
    wheel.markSaved();
    expect(runToCompletion(wheel.takeChanged())).toEqual([]);
  });

  it('writes a changed page with its unchanged slots, as they were at the time of the snapshot', () => {
    const wheel = new TimerWheel(shape);
    wheel.link(nodeAt(1_700_000_010_000), 52);
    wheel.takeChanged();
    wheel.markSaved();
    wheel.link(nodeAt(1_700_000_011_000), 104);
    const changed = wheel.takeChanged();
    const all = runToCompletion(wheel.takeChanged(true));

    wheel.link(nodeAt(1_700_000_011_000), 156);
    expect(runToCompletion(changed)).toEqual(all);
  });
});

it('timercheck has the RocketMQ fields', () => {
  const version = { stateVersion: 3, timestamp: 1_700_000_000_000, counter: 9 };
  const check = { readTimeMs: 1_700_000_010_000, timerLogEnd: 104, position: 5, handled: 7, version };
  const bytes = encodeTimerCheckpoint(check);
  expect(bytes).toEqual(
    hex(`0000018bcfe58f10 0000000000000068 0000000000000005 0000000000000007
         0000000000000003 0000018bcfe56800 0000000000000009`),
  );
  expect(decodeTimerCheckpoint(bytes)).toEqual(check);
  expect(decodeTimerCheckpoint(bytes.subarray(0, 32))).toMatchObject({ handled: 7, version: { counter: 0 } });
  expect(decodeTimerCheckpoint(bytes.subarray(0, 31))).toBeUndefined();
});
