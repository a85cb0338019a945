import type { Host } from '@batonmq/host';
import type { Composition, Properties } from '../launch';
import { processMetrics } from '../monitoring/monitoring';
import { isSupervised } from '../supervisor/supervised';
import { IpcCalls } from './ipc-calls';
import { snapshotOf, type MetricSnapshot } from './worker-metrics';

/** Environment variable with the index of a worker, from 0. */
export const WORKER_INDEX = 'BATONMQ_WORKER';
/** Timeout of the calls that may wait for a third party or a starting process. */
export const SLOW_CALL_MS = 30_000;

const STOPPING_CALL_MS = 1000;

/** What a worker serves to its supervisor. */
export interface WorkerMethods {
  metrics(): MetricSnapshot[];
  notReady(): string | undefined | Promise<string | undefined>;
  readyLines(): readonly string[];
  fromSibling(request: unknown): unknown;
}

/** What a supervisor serves to its workers. */
export interface PoolMethods {
  /** The configuration as read at startup, so that a restarted worker does not differ from the others. */
  properties(): Properties;
  toSiblings(request: unknown): Promise<unknown[]>;
  /** The worker gets no connections after this has returned. */
  stopping(): void;
}

/** Requests between the workers of one program. Requests and responses must support the structured clone. */
export interface Siblings<Request, Response> {
  /** Sets the handler for the requests of other workers. */
  serve(handler: (request: Request) => Promise<Response>): void;
  /**
   * Sends a request to all other running workers.
   * @throws BatonError WORKER_CALL_FAILED if one of them fails or does not respond
   */
  invoke(request: Request): Promise<Response[]>;
}

/** This process as one of several workers. */
class Worker {
  private readonly methods: WorkerMethods = {
    metrics: () => [],
    notReady: () => 'starting',
    readyLines: () => [],
    fromSibling: () => undefined,
  };
  private readonly calls = new IpcCalls<PoolMethods, WorkerMethods>(process, this.methods);

  readonly siblings: Siblings<unknown, unknown> = {
    serve: (handler) => {
      this.methods.fromSibling = handler;
    },
    invoke: (request) => this.calls.call('toSiblings', request, SLOW_CALL_MS),
  };

  constructor(private readonly index: string) {}

  properties(): Promise<Properties> {
    return this.calls.call('properties', undefined, SLOW_CALL_MS);
  }

  /** Leaves the monitoring ports and the startup message to the supervisor. */
  report(host: Host, composition: Composition): Composition {
    const { components, ready, monitoring } = composition;
    const own = processMetrics(host);
    this.methods.metrics = () => snapshotOf([...(monitoring?.metrics ?? []), ...own.metrics], { worker: this.index });
    this.methods.notReady = () => monitoring?.notReady();
    this.methods.readyLines = ready;
    // A worker can be stopped on its own, while the supervisor keeps accepting connections.
    const announcement = {
      start: async () => {},
      stop: () => this.calls.call('stopping', undefined, STOPPING_CALL_MS).catch(() => {}),
    };
    return { ...composition, components: [own, ...components, announcement], ready: () => [] };
  }
}

let current: Worker | undefined;

/** Undefined unless a worker pool has started this process. */
export function currentWorker(): Worker | undefined {
  const index = process.env[WORKER_INDEX];
  if (index === undefined || !isSupervised()) return undefined;
  current ??= new Worker(index);
  return current;
}

/** The other workers of this program; undefined if it runs as a single process. */
export const siblingWorkers = <Request, Response>(): Siblings<Request, Response> | undefined =>
  currentWorker()?.siblings as Siblings<Request, Response> | undefined;
