import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Deliveries } from './deliveries.mjs';

function record(queueOffset, number) {
  const bytes = Buffer.alloc(40);
  bytes.writeUInt32BE(bytes.length);
  bytes.writeInt32BE(number, 16);
  bytes.writeBigUInt64BE(BigInt(queueOffset), 20);
  return bytes;
}

test('a message is delivered only when the last group has it', async () => {
  const deliveries = new Deliveries(2, 1);
  const first = deliveries.expect(0);
  deliveries.expect(1);
  deliveries.receive(0, 0, Buffer.concat([record(0, 1), record(1, 0)]));
  assert.equal(deliveries.completed, 0);
  deliveries.receive(1, 0, record(0, 1));
  assert.equal(deliveries.completed, 1);
  assert.ok(!deliveries.isComplete);
  deliveries.receive(1, 0, record(1, 0));
  await first;
  assert.ok(deliveries.isComplete);
  assert.equal(deliveries.nextOffset(1, 0), 2);
});

const FAULTS = [
  { fault: 'a skipped offset', records: [record(1, 1)], error: /expected offset 0/ },
  { fault: 'a repeated offset', records: [record(0, 0), record(0, 0)], error: /expected offset 1/ },
  { fault: 'a message that is stored twice', records: [record(0, 0), record(1, 0)], error: /twice/ },
  { fault: 'an unknown message', records: [record(0, 7)], error: /never sent/ },
  { fault: 'a cut record', records: [record(0, 0).subarray(0, -1)], error: /found 39 B/ },
];

for (const { fault, records, error } of FAULTS) {
  test(`${fault} is an error`, () => {
    const deliveries = new Deliveries(2, 1);
    deliveries.expect(0);
    deliveries.expect(1);
    assert.throws(() => deliveries.receive(0, 0, Buffer.concat(records)), error);
  });
}

test('a failure ends the waits, and stops the senders', async () => {
  const deliveries = new Deliveries(1, 1);
  const delivered = deliveries.expect(0);
  deliveries.fail(new Error('a pull failed'));
  await delivered;
  assert.throws(() => deliveries.expect(1), /a pull failed/);
});
