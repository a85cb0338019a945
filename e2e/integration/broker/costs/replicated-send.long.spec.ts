import { Producer } from '@batonmq/client';
import { CostMeter, KIB, MIB, type Costs } from './cost-meter';

/** Sends messages one at a time to three replicas. */
async function costsOfSends(bodyBytes: number, count: number): Promise<Costs> {
  const meter = new CostMeter(3);
  const { cluster } = meter;
  await cluster.start();
  await cluster.createTopic('orders', 1);
  const producer = new Producer({
    host: cluster.client('producer'),
    nameServers: cluster.namesrvAddress,
    compressFromBytes: Infinity,
  });
  return meter.measure(bodyBytes, count, (i) => producer.send({ topic: 'orders', body: Buffer.alloc(bodyBytes, i) }));
}

/**
 * Each replica checksums a body for RocketMQ's CRC, and a small one again with its whole record. It is copied into the cache of each
 * replica, once more if its frame spans reads, and by each slave that validates it across frames. Each
 * replica writes the log and the confirm offset; a slave writes once per read, which the simulator limits to 64 KiB. The
 * master sends a header and a body to each slave, which reports once per tick. Nothing is read back from a file.
 */
const LIMITS = { checksummedBytes: 3.1, fileBytesRead: 0, copiedBytes: 6.05, allocatedBytes: 0.05, jsonCalls: 4.5 };
/** No send can cost less, so a lower count means that the test has missed calls. */
const MINIMUMS: Partial<Costs> = { fileWrites: 3, socketWrites: 5, checksummedBytes: 3, copiedBytes: 3 };

it.each<[string, number, number, Costs]>([
  // The record's header and the producer's own copy are significant at this size.
  [
    '1 KiB',
    KIB,
    100,
    {
      ...LIMITS,
      checksummedBytes: 6.75,
      copiedBytes: 4.6,
      allocatedBytes: 0.5,
      fileWrites: 6.5,
      socketWrites: 7.5,
    },
  ],
  ['64 KiB', 64 * KIB, 90, { ...LIMITS, fileWrites: 8.5, socketWrites: 7.5 }],
  ['1 MiB', MIB, 6, { ...LIMITS, fileWrites: 48, socketWrites: 21 }],
])('a replicated send of %s stays within its costs', async (_, bodyBytes, count, limits) => {
  const costs = await costsOfSends(bodyBytes, count);
  const isOutside = (name: keyof Costs): boolean => costs[name] > limits[name] || costs[name] < (MINIMUMS[name] ?? 0);
  const outside = Object.entries(costs).filter(([name]) => isOutside(name as keyof Costs));
  expect(Object.fromEntries(outside)).toEqual({});
});
