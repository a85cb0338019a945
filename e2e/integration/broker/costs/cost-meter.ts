// Counts the work per message in a simulated cluster, so the results do not depend on the machine.
import type { Connection, Host } from '@batonmq/host';
import { nodeChecksums } from '@batonmq/host/internals';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../../support/raw-client';

export const KIB = 1024;
export const MIB = 1024 * KIB;
/** Smaller copies and allocations are headers, which do not grow with the message. */
const LARGE_BYTES = 512;

const noCosts = () => ({
  fileWrites: 0,
  fileBytesRead: 0,
  checksummedBytes: 0,
  socketWrites: 0,
  /** Between buffers, or between a buffer and a string. */
  copiedBytes: 0,
  /** By `Buffer.allocUnsafeSlow`, which the store uses. */
  allocatedBytes: 0,
  /** Calls of `JSON.parse` and `JSON.stringify`. */
  jsonCalls: 0,
});

/** Calls per message, and bytes per byte of the body. Files and sockets count for servers only, the rest also for clients. */
export type Costs = ReturnType<typeof noCosts>;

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

/** Counts calls of built-in functions. The simulator's copies stand for those of the kernel. */
function countBuiltIns(costs: Costs): () => void {
  const add = (name: keyof Costs, bytes: number): void => {
    if (bytes < LARGE_BYTES) return;
    const caller = new Error().stack?.split('\n')[4] ?? '';
    if (!/packages.(simulator|client).(src|dist)|node:/.test(caller)) costs[name] += bytes;
  };
  const buffer = Buffer.prototype as Buffer;
  const restores = [
    after(buffer, 'copy', (count) => add('copiedBytes', count)),
    after(buffer, 'set', (_, source) => add('copiedBytes', source.length)),
    after(buffer, 'toString', ({ length }) => add('copiedBytes', length)),
    after(Buffer, 'concat', ({ length }) => add('copiedBytes', length)),
    after(Buffer, 'from', ({ length }, source: unknown) => {
      // The result shares the memory of an ArrayBuffer.
      add('copiedBytes', ArrayBuffer.isView(source) || typeof source === 'string' ? length : 0);
    }),
    after(Buffer, 'allocUnsafeSlow', ({ length }) => add('allocatedBytes', length)),
    after(JSON, 'parse', () => costs.jsonCalls++),
    after(JSON, 'stringify', () => costs.jsonCalls++),
  ];
  return () => restores.forEach((restore) => restore());
}

/** One replica group whose work is counted. */
export class CostMeter {
  readonly cluster: SimulatedCluster;
  private readonly costs = noCosts();

  constructor(brokers: number) {
    const checksums = { ...nodeChecksums };
    after(checksums, 'crc32', (_, bytes) => (this.costs.checksummedBytes += bytes.length));
    this.cluster = new SimulatedCluster({
      brokers,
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
        tailCacheBytes: String(3.5 * MIB),
      },
    });
    for (const broker of this.cluster.brokers) broker.onCreated((_, host) => countCalls(host, this.costs));
  }

  /** Creates the host of another server, whose files and sockets count too. */
  server(name: string): Host {
    const host = this.cluster.client(name);
    countCalls(host, this.costs);
    return host;
  }

  /**
   * Runs `step` `count` times to warm up, and as often again to measure.
   * @param step handles one message; its argument counts from 0
   */
  async measure(bodyBytes: number, count: number, step: (index: number) => Promise<unknown>): Promise<Costs> {
    const { cluster, costs } = this;
    const repeat = async (first: number): Promise<void> => {
      for (let index = first; index < first + count; index++) await step(index);
    };
    await settle(cluster, repeat(0));
    Object.assign(costs, noCosts());
    const restore = countBuiltIns(costs);
    await settle(cluster, repeat(count)).finally(restore);
    const perUnit = ([name, total]: [string, number]) => [name, total / count / (/Bytes/.test(name) ? bodyBytes : 1)];
    return Object.fromEntries(Object.entries(costs).map(perUnit)) as Costs;
  }
}
