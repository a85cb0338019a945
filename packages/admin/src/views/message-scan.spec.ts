import { scanQueues, type ScanCursor, type ScanFilter } from './message-scan';

const ALWAYS = { beginMs: 0, endMs: 1e9 };

/** The store time of each message is its offset. */
function topic(queueCount: number, length: number, onRead = () => {}, body?: Buffer) {
  const queues = Array.from({ length: queueCount }, (_, queueId) => ({ topic: 't', brokerName: 'a', queueId }));
  const messages = {
    offsetAt: async (_: unknown, ms: number) => Math.min(ms, length),
    *read({ queueId }: ScanCursor, from: number, to: number) {
      for (let at = from; at < to; at++) {
        onRead();
        yield {
          queueId,
          queueOffset: at,
          storeTimestamp: at,
          tags: at % 2 ? 'odd' : 'even',
          keys: [],
          body: body ?? Buffer.from(`订单 ${at}`),
        };
      }
    },
  };
  return (filter: ScanFilter, cursor?: ScanCursor, signal?: AbortSignal) =>
    scanQueues(messages as never, queues, filter, { max: 50, cursor, signal });
}

it('returns each match once across steps', async () => {
  const scan = topic(3, 300);
  const found: string[] = [];
  let cursor: ScanCursor | undefined;
  do {
    const step = await scan({ beginMs: 100, endMs: 249, tag: 'odd', body: '订单 1' }, cursor);
    found.push(...step.items.map(({ queueId, queueOffset }) => `${queueId}@${queueOffset}`));
    cursor = step.next;
  } while (cursor);
  expect(found).toEqual([0, 1, 2].flatMap((id) => Array.from({ length: 50 }, (_, at) => `${id}@${101 + 2 * at}`)));
});

it('bounds the messages, bytes and queues of a step without matches', async () => {
  const filter = { ...ALWAYS, tag: 'none' };
  expect(await topic(1, 8000)(filter)).toMatchObject({ scanned: 2000, progress: 0.25, next: { offset: 2000 } });
  expect((await topic(1, 99, undefined, Buffer.alloc(4 << 20))(filter)).scanned).toBe(4);
  expect((await topic(99, 0)(filter)).next).toMatchObject({ queueId: 16 });
});

it('stops reading when it is cancelled', async () => {
  const controller = new AbortController();
  let reads = 0;
  const scan = topic(2, 100, () => void (++reads === 5 && controller.abort()));
  await expect(scan(ALWAYS, undefined, controller.signal)).rejects.toThrow(/aborted/);
  expect(reads).toBe(5);
});
