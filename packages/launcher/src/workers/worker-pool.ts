import type { Socket } from 'node:net';
import { textOf, type Host, type Lifecycle } from '@batonmq/host';
import { Admission } from '@batonmq/host/internals';
import type { Metric } from '@batonmq/metrics';
import type { Composition, Properties } from '../launch';
import { monitoringOf } from '../monitoring/monitoring';
import { admissionFor } from '../network';
import { Listeners, type SupervisedAddresses } from '../supervisor/listeners';
import { ownCommand } from '../supervisor/supervise';
import { SLOW_CALL_MS } from './worker';
import { POLL_TIMEOUT_MS, WorkerHandle } from './worker-handle';
import { mergeSnapshots, snapshotOf } from './worker-metrics';

/** A worker exits by itself when its graceful stop times out, unless its event loop is blocked. */
const KILL_MARGIN_MS = 2000;

/** How many copies of a program to run, and the ports that they share. */
export interface WorkerOptions extends SupervisedAddresses {
  readonly count: number;
}

/**
 * Makes this process the supervisor of several copies of the program (docs/decisions/0031-a-process-per-core.md).
 * @param worker the stop timeout, labels and additional checks of a worker. Metrics and readiness come from the workers
 */
export function superviseWorkers(
  host: Host,
  properties: Properties,
  options: WorkerOptions,
  worker: Pick<Composition, 'monitoring'> & { readonly stopLimitMs: number },
): Composition {
  const killAfterMs = worker.stopLimitMs + KILL_MARGIN_MS;
  const pool = new WorkerPool(host, properties, options, admissionFor(host, properties), killAfterMs);
  const components = monitoringOf(host, properties, [pool], {
    labels: {},
    ...worker.monitoring,
    metrics: pool.metrics,
    notReady: () => pool.notReady(),
    extendMetrics: (own) => mergeSnapshots([...snapshotOf(own), ...pool.workers.flatMap(({ metrics }) => metrics)]),
  });
  return { components, ready: () => pool.readyLines, stopLimitMs: killAfterMs + KILL_MARGIN_MS };
}

/** Holds the listening sockets and passes each connection to the worker that has the fewest. */
class WorkerPool implements Lifecycle {
  readonly workers: readonly WorkerHandle[];
  readyLines: readonly string[] = [];
  private readonly listeners: Listeners;
  private hasStarted = false;
  private stopping = false;

  readonly metrics: readonly Metric[] = [
    {
      name: 'batonmq_worker_up',
      kind: 'gauge',
      help: '1 if the worker process is running and responds',
      read: () => this.perWorker(({ isUp }) => Number(isUp)),
    },
    {
      name: 'batonmq_worker_restarts_total',
      kind: 'counter',
      help: 'restarts of the worker process',
      read: () => this.perWorker(({ process }) => process.restarts),
    },
    {
      name: 'batonmq_worker_connections',
      kind: 'gauge',
      help: 'open client connections of the worker process',
      read: () => this.perWorker(({ process }) => process.connections),
    },
  ];

  constructor(
    host: Host,
    properties: Properties,
    options: WorkerOptions,
    limits: ReturnType<typeof admissionFor>,
    killAfterMs: number,
  ) {
    const admission = new Admission(limits, host.limits);
    // Only a worker reads the PROXY header, which has the client's address.
    const defersAddressLimit = limits.trustedProxies.length > 0;
    this.listeners = new Listeners(host.log, options, (port, socket) => {
      if (admission.admit(socket, defersAddressLimit)) this.assign(port, socket);
    });
    const command = { ...ownCommand(), ports: options.ports, killAfterMs };
    // Functions cannot be sent to another process, and `machine` includes those of the host.
    const plain = { ...properties, machine: JSON.parse(JSON.stringify(properties.machine)) as Properties['machine'] };
    this.workers = Array.from({ length: options.count }, (_, index) => {
      const methods = { properties: () => plain, toSiblings: (request: unknown) => this.relay(index, request) };
      return new WorkerHandle(host.log, index, command, methods, (port, socket) => this.assign(port, socket));
    });
  }

  /** Resolves when all workers are ready. @throws HostError ADDRESS_IN_USE, NETWORK, CHILD_FAILED, CHILD_KILLED */
  async start(): Promise<void> {
    // The first worker starts alone, so that a configuration error is printed once.
    const [first, ...others] = this.workers as [WorkerHandle, ...WorkerHandle[]];
    await first.process.start();
    this.readyLines = await first.call('readyLines', undefined, SLOW_CALL_MS);
    await Promise.all(others.map(({ process }) => process.start()));
    // An open port tells clients and probes that the program serves.
    if (!this.stopping) await this.listeners.open();
    this.hasStarted = true;
  }

  /** Closes the ports, then lets the workers finish their requests. */
  async stop(): Promise<void> {
    this.stopping = true;
    this.listeners.close();
    await Promise.all(this.workers.map(({ process }) => process.stop()));
  }

  /** Once its ports are open, the program is ready if any worker is. */
  async notReady(): Promise<string | undefined> {
    if (!this.hasStarted) return 'the workers are starting';
    const checks = this.workers.map(async (worker) => {
      const reason = await worker.call('notReady', undefined, POLL_TIMEOUT_MS);
      if (reason !== undefined) throw new Error(reason);
    });
    return Promise.any(checks).then(
      () => undefined,
      ({ errors }: AggregateError) => [...new Set(errors.map(textOf))].join('; '),
    );
  }

  private assign(port: number, socket: Socket): void {
    // A worker that has missed a poll may only be busy, so it is still better than none.
    const candidates = this.workers
      .filter(({ isStopping }) => !isStopping)
      .sort((a, b) => Number(b.isUp) - Number(a.isUp) || a.process.connections - b.process.connections);
    if (this.stopping || !candidates.some(({ process }) => process.give(port, socket))) socket.destroy();
  }

  /** Workers that are down or stopping have no clients, so a result without them is complete. */
  private relay(from: number, request: unknown): Promise<unknown[]> {
    const others = this.workers.filter(({ index, isServing }) => index !== from && isServing);
    return Promise.all(others.map((worker) => worker.call('fromSibling', request, SLOW_CALL_MS)));
  }

  private perWorker(read: (worker: WorkerHandle) => number) {
    return this.workers.map((worker) => ({ labels: { worker: worker.index }, value: read(worker) }));
  }
}
