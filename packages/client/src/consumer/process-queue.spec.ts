import * as fc from 'fast-check';
import type { Buffered } from '../message/buffered';
import { MemoryBudget } from './memory-budget';
import { ProcessQueue } from './process-queue';

describe('ProcessQueue', () => {
  it('commits up to the oldest in-flight message', () => {
    const processQueue = new ProcessQueue(5, new MemoryBudget(100, () => 0));
    for (const offset of [5, 6, 8]) processQueue.begin(offset, 10);
    processQueue.readTo(10);
    processQueue.end(6);
    expect(processQueue.commitOffset).toBe(5);
    processQueue.end(5);
    expect(processQueue.commitOffset).toBe(8);
    processQueue.end(8);
    expect(processQueue.commitOffset).toBe(10);
  });

  it('keeps only the admitted messages of a response in memory', () => {
    const response = Buffer.alloc(1 << 16);
    const messages = [response.subarray(0, 10), response.subarray(10)].map(
      (body, queueOffset) => ({ body, queueOffset, properties: new Map() }) as unknown as Buffered,
    );
    const processQueue = new ProcessQueue(0, new MemoryBudget(10_000, () => 1));
    const admitted = processQueue.admit({ messages, nextOffset: 2, hasMore: false });
    expect(admitted.map(({ body }) => body.buffer.byteLength)).toEqual([10]);
  });

  it('never commits past an in-flight message, in any completion order', async () => {
    const order = fc.uniqueArray(fc.nat(30), { minLength: 1 });
    await fc.assert(
      fc.property(order, (ends) => {
        const processQueue = new ProcessQueue(0, new MemoryBudget(100, () => 0));
        const open = new Set(ends);
        for (const offset of [...ends].sort((a, b) => a - b)) processQueue.begin(offset, 1);
        processQueue.readTo(31);
        for (const offset of ends) {
          processQueue.end(offset);
          open.delete(offset);
          expect(processQueue.commitOffset).toBe(Math.min(31, ...open));
        }
      }),
    );
  });
});

it('takes back a batch that has more messages than a call has room for arguments', () => {
  const processQueue = new ProcessQueue(0, new MemoryBudget(100, () => 0));
  const entries = Array.from({ length: 200_000 }, (_, queueOffset) => ({ message: { queueOffset } }));
  processQueue.putBack(entries.slice(1) as never);
  processQueue.putBack(entries.slice(0, 1) as never);
  expect(processQueue.head).toBe(entries[0]!.message);
});
