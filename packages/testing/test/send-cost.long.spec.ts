// Counts the work per replicated message in a simulated cluster, so the results do not depend on the machine.
import { Producer } from '@batonmq/client';
import type { Connection, Host } from '@batonmq/host';
import { nodeChecksums } from '@batonmq/host/internals';
import { SimulatedCluster } from '../src';

const KIB = 1024;
const MIB = 1024 * KIB;
/** Smaller copies and allocations are headers, which do not grow with the message. */
const LARGE_BYTES = 512;

const noCosts = () => ({
  fileWrites: 0,
  fileBytesRead: 0,
  checksummedBytes: 0,
  socketWrites: 0,
  /** By `Buffer.copy`, `Buffer.concat` and `Buffer.from`. */
  copiedBytes: 0,
  /** By `Buffer.allocUnsafeSlow`, which the store uses. */
  allocatedBytes: 0,
});
type Costs = ReturnType<typeof noCosts>;

/** Calls `observe` after each call of a method. Unlike a Jest spy, it does not retain the arguments. */
function after<T extends object, K extends keyof T>(
  target: T,
  method: K,
  observe: T[K] extends (...args: infer A) => infer R ? (result: R, ...args: A) => void : never,
): () => void {
  const original = target[method] as (...args: unknown[]) => unknown;
  target[method] = function (this: T, ...args: unknown[]) {
    const result = original.apply(this, args);
    (observe as (...all: unknown[]) => void)(result, ...args);
    return result;
  } as T[K];
  return () => void (target[method] = original as T[K]);
}

function countCalls(host: Host, costs: Costs): void {
  after(host.files, 'open', (file) => {
    after(file, 'writeSync', () => costs.fileWrites++);
    after(file, 'readSync', (count) => (costs.fileBytesRead += count));
  });
  const countWrites = (connection: Connection): void => void after(connection, 'write', () => costs.socketWrites++);
  after(host.network, 'connect', (connecting) => void connecting.then(countWrites, () => {}));
  const listen = host.network.listen.bind(host.network);
  host.network.listen = (address, accept) =>
    listen(address, (connection) => {
      countWrites(connection);
      accept(connection);
    });
}

/** Counts the buffer operations of all brokers. The simulator's own stand for those of the kernel. */
function countBuffers(costs: Costs): () => void {
  const isByBroker = (): boolean =>
    !/packages.(simulator|client).(src|dist)/.test(new Error().stack?.split('\n')[4] ?? '');
  const restores = [
    after(Buffer.prototype as Buffer, 'copy', (count) => {
      if (count >= LARGE_BYTES && isByBroker()) costs.copiedBytes += count;
    }),
    after(Buffer, 'concat', ({ length }) => {
      if (length >= LARGE_BYTES && isByBroker()) costs.copiedBytes += length;
    }),
    after(Buffer, 'from', ({ length }, source: unknown) => {
      if (length >= LARGE_BYTES && ArrayBuffer.isView(source) && isByBroker()) costs.copiedBytes += length;
    }),
    after(Buffer, 'allocUnsafeSlow', ({ length }) => {
      if (length >= LARGE_BYTES && isByBroker()) costs.allocatedBytes += length;
    }),
  ];
  return () => restores.forEach((restore) => restore());
}

/**
 * Sends messages one at a time to three replicas, first to warm up.
 * @returns the costs of all three: calls per message, and bytes per byte of the body
 */
async function costsOfSends(bodyBytes: number, count: number): Promise<Costs> {
  const costs = noCosts();
  const checksums = { ...nodeChecksums };
  after(checksums, 'crc32', (_, bytes) => (costs.checksummedBytes += bytes.length));
  const cluster = new SimulatedCluster({
    checksums,
    network: { lossRate: 0, splitRate: 0, minDelayMs: 0.1, maxDelayMs: 0.1 },
    seed: 1,
    controllers: 1,
    pace: 'default',
    brokerProperties: {
      mappedFileSizeCommitLog: String(64 * MIB),
      mappedFileSizeConsumeQueue: '60000',
      maxIndexNum: '10000',
      maxMessageSize: String(4 * MIB),
      tailCacheBytes: String(3 * MIB),
    },
  });
  for (const broker of cluster.brokers) broker.onCreated((_, host) => countCalls(host, costs));
  await cluster.start();
  await cluster.createTopic('orders', 1);
  const producer = new Producer({
    host: cluster.client('producer'),
    nameServers: cluster.namesrvAddress,
    compressFromBytes: Infinity,
  });
  const send = async (): Promise<void> => {
    let isDone = false;
    const sending = (async () => {
      for (let i = 0; i < count; i++) await producer.send({ topic: 'orders', body: Buffer.alloc(bodyBytes, i) });
    })().finally(() => (isDone = true));
    await cluster.until('all is sent', 60_000, () => isDone);
    await sending;
  };
  await send();
  Object.assign(costs, noCosts());
  await send().finally(countBuffers(costs));
  const perUnit = ([name, total]: [string, number]) => [name, total / count / (/Bytes/.test(name) ? bodyBytes : 1)];
  return Object.fromEntries(Object.entries(costs).map(perUnit)) as Costs;
}

/**
 * Each replica checksums a body twice: for RocketMQ's CRC, and for that of the whole record. It is copied into the cache of each
 * replica, once more if its frame spans reads, and by each slave that validates it across frames. Each
 * replica writes the log and the confirm offset; a slave writes once per read, which the simulator limits to 64 KiB. The
 * master sends a header and a body to each slave, which reports once per tick. A slave reads a record back if it spans two
 * segments of its cache, and verifies it again.
 */
const LIMITS = { checksummedBytes: 6.2, copiedBytes: 6.05, allocatedBytes: 0.05 };
/** No send can cost less, so a lower count means that the test has missed calls. */
const MINIMUMS: Partial<Costs> = { fileWrites: 3, socketWrites: 5, checksummedBytes: 6, copiedBytes: 3 };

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
      fileBytesRead: 0,
    },
  ],
  ['64 KiB', 64 * KIB, 90, { ...LIMITS, fileWrites: 8.5, socketWrites: 7.5, fileBytesRead: 0.15 }],
  ['1 MiB', MIB, 6, { ...LIMITS, checksummedBytes: 8.05, fileWrites: 48, socketWrites: 21, fileBytesRead: 2.01 }],
])('a replicated send of %s stays within its costs', async (_, bodyBytes, count, limits) => {
  const costs = await costsOfSends(bodyBytes, count);
  const isOutside = (name: keyof Costs): boolean => costs[name] > limits[name] || costs[name] < (MINIMUMS[name] ?? 0);
  const outside = Object.entries(costs).filter(([name]) => isOutside(name as keyof Costs));
  expect(Object.fromEntries(outside)).toEqual({});
});
