// Counts the work per message in a simulated cluster, so the results do not depend on the machine.
import type { Connection, Files, Host, OpenFile } from '@batonmq/host';
import { nodeChecksums } from '@batonmq/host/internals';
import { SimulatedCluster } from '@batonmq/testing';
import { isDeep } from '../../support/depth';
import { settle } from '../../support/raw-client';
import { countFunctionCalls } from './count-function-calls';

export const KIB = 1024;
export const MIB = 1024 * KIB;
/** Smaller copies and allocations are headers, which do not grow with the message. */
const LARGE_BYTES = 512;

export const noCosts = () => ({
  /** Of the packages' own functions. Only a deep run counts them, because that takes longer than the workload. */
  functionCalls: 0,
  fileWrites: 0,
  fileReads: 0,
  fileBytesRead: 0,
  /** Opening, syncing, listing and all other calls of the file system. */
  otherFileCalls: 0,
  /** Log lines, random bytes and memory statistics. */
  otherSystemCalls: 0,
  checksums: 0,
  checksummedBytes: 0,
  /** HMAC and MD5. */
  hashes: 0,
  socketWrites: 0,
  /** Between buffers, or between a buffer and a string. */
  copiedBytes: 0,
  /** By `Buffer.allocUnsafeSlow`, which the store uses. */
  allocatedBytes: 0,
  /** Calls of `JSON.parse` and `JSON.stringify`. */
  jsonCalls: 0,
});

/**
 * Calls per message, and bytes per byte of the body. Files and sockets count for servers only, the rest also for
 * clients.
 */
export type Costs = ReturnType<typeof noCosts>;

const FILE_COSTS: Record<string, keyof Costs> = { writeSync: 'fileWrites', readSync: 'fileReads', read: 'fileReads' };

/** Calls `observe` after each call of a method. Unlike a Jest spy, it does not retain the arguments. */
export function after<T extends object, K extends keyof T>(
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
  return () => {
    target[method] = original as T[K];
  };
}

/** Like `after`, for `new Uint8Array(otherArray)`. */
function afterCopyConstructor(observe: (copy: Uint8Array) => void): () => void {
  const original = Uint8Array;
  globalThis.Uint8Array = new Proxy(original, {
    construct(target, args) {
      const made = Reflect.construct(target, args) as Uint8Array;
      if (ArrayBuffer.isView(args[0])) observe(made);
      return made;
    },
  });
  return () => {
    globalThis.Uint8Array = original;
  };
}

/** The names of an object's methods, including those of its class. */
function methodsOf(target: object): string[] {
  const names = [...Object.keys(target), ...Object.getOwnPropertyNames(Object.getPrototypeOf(target))];
  return [...new Set(names)].filter(
    (name) => typeof Reflect.get(target, name) === 'function' && !(name in Object.prototype),
  );
}

/** Counts every method, so that a new kind of file operation cannot go unnoticed. */
function countFileCalls(files: Files, costs: Costs): void {
  let depth = 0;
  const countMethods = (target: object): void => {
    for (const name of methodsOf(target)) {
      const original = Reflect.get(target, name) as (...args: unknown[]) => unknown;
      Reflect.set(target, name, (...args: unknown[]) => {
        // The simulated disk implements some methods by others.
        if (depth > 0) return original.apply(target, args);
        costs[FILE_COSTS[name] ?? 'otherFileCalls']++;
        depth++;
        try {
          const result = original.apply(target, args);
          if (name === 'open') countMethods(result as OpenFile);
          if (name === 'readSync') costs.fileBytesRead += result as number;
          if (name === 'read') {
            void (result as Promise<number>).then(
              (bytes) => {
                costs.fileBytesRead += bytes;
              },
              () => {},
            );
          }
          return result;
        } finally {
          depth--;
        }
      });
    }
  };
  countMethods(files);
}

function countCalls(host: Host, costs: Costs): void {
  countFileCalls(host.files, costs);
  const countSystemCall = (): void => void costs.otherSystemCalls++;
  for (const level of ['info', 'warn', 'error'] as const) after(host.log, level, countSystemCall);
  after(host.random, 'bytes', countSystemCall);
  after(host.machine, 'residentBytes', countSystemCall);
  const countWrites = (connection: Connection): void => void after(connection, 'write', () => costs.socketWrites++);
  after(host.network, 'connect', (connecting) => void connecting.then(countWrites, () => {}));
  const listen = host.network.listen.bind(host.network);
  host.network.listen = (address, accept) =>
    listen(address, (connection) => {
      countWrites(connection);
      accept(connection);
    });
}

/**
 * The file of one frame of the caller's stack, counted from 0. Jest would translate a hundred frames through source
 * maps, which costs far more than the copy that is counted.
 */
function fileOfFrame(index: number): string {
  const { stackTraceLimit, prepareStackTrace } = Error;
  const trace = { stack: '' };
  Error.stackTraceLimit = index + 1;
  Error.prepareStackTrace = (_, frames) => frames[index]?.getFileName() ?? '';
  try {
    Error.captureStackTrace(trace, fileOfFrame);
    return trace.stack;
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
}

/** Counts calls of built-in functions. The simulator's copies stand for those of the kernel. */
export function countBuiltIns(costs: Costs): () => void {
  const add = (name: keyof Costs, bytes: number): void => {
    if (bytes < LARGE_BYTES) return;
    // The frames before the caller are this function, the observer and the wrapper of the built-in function.
    const caller = fileOfFrame(3);
    if (!/packages.(simulator|client).(src|dist)|node:/.test(caller)) costs[name] += bytes;
  };
  const buffer = Buffer.prototype as Buffer;
  const restores = [
    after(buffer, 'copy', (count) => add('copiedBytes', count)),
    after(buffer, 'fill', ({ length }, source) => add('copiedBytes', ArrayBuffer.isView(source) ? length : 0)),
    after(Uint8Array.prototype, 'set', (_, source) => add('copiedBytes', source.length)),
    after(Uint8Array.prototype, 'slice', ({ length }) => add('copiedBytes', length)),
    afterCopyConstructor(({ length }) => add('copiedBytes', length)),
    after(Buffer, 'copyBytesFrom', ({ length }) => add('copiedBytes', length)),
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

  constructor(brokers: number, keys: Readonly<Record<string, string>>) {
    const checksums = { ...nodeChecksums };
    after(checksums, 'crc32', (_, bytes) => {
      this.costs.checksums++;
      this.costs.checksummedBytes += bytes.length;
    });
    for (const name of ['signature', 'hmacSha1', 'md5'] as const) after(checksums, name, () => this.costs.hashes++);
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
        ...keys,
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
   * @param step handles `messagesPerStep` messages; its argument counts from 0
   */
  async measure(
    { bodyBytes, count, messagesPerStep }: { bodyBytes: number; count: number; messagesPerStep: number },
    step: (index: number) => Promise<unknown>,
  ): Promise<Costs> {
    const { cluster, costs } = this;
    const repeat = async (first: number): Promise<void> => {
      for (let index = first; index < first + count; index++) await step(index);
    };
    await settle(cluster, repeat(0));
    Object.assign(costs, noCosts());
    const work = (): Promise<void> => {
      const restore = countBuiltIns(costs);
      return settle(cluster, repeat(count)).finally(restore);
    };
    if (isDeep) costs.functionCalls = await countFunctionCalls(work);
    else await work();
    const unitsOf = (name: string): number => count * messagesPerStep * (/Bytes/.test(name) ? bodyBytes : 1);
    return Object.fromEntries(Object.entries(costs).map(([name, total]) => [name, total / unitsOf(name)])) as Costs;
  }
}
