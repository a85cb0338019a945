import type { Worker } from 'node:worker_threads';
import { errorFields } from '../errors';
import type { Logger, Watchdog, WatchdogOptions, TlsClientOptions } from '../host';
import { TICK_MS } from '../watchdog/watchdog-loop';
import { clearInterval, setInterval, setTimeout } from './real-timers';

const { join } = process.getBuiltinModule('node:path');

export interface WatchdogWorkerData extends WatchdogOptions {
  /** A shared counter that the main event loop increments while it is responsive. */
  readonly ticks: Int32Array;
}

/** The message that updates the worker's heartbeat. */
export interface WatchdogUpdate {
  readonly bytes: Uint8Array;
  readonly addresses: readonly string[];
  readonly tls: TlsClientOptions | undefined;
}

const RESTART_DELAY_MS = 5000;

/**
 * Returns a factory for watchdogs that run in a worker thread. A thread that exits is restarted after 5 s.
 * @param tls returns the TLS settings for heartbeat connections; undefined for plaintext
 */
export const nodeWatchdog =
  (log: Logger, tls: () => TlsClientOptions | undefined = () => undefined) =>
  (options: WatchdogOptions): Watchdog =>
    new ThreadWatchdog(log, tls, options);

class ThreadWatchdog implements Watchdog {
  private readonly ticks = new Int32Array(new SharedArrayBuffer(4));
  private readonly timer: NodeJS.Timeout;
  private worker: Worker | undefined;
  private update: Omit<WatchdogUpdate, 'tls'> | undefined;
  private stopped = false;

  constructor(
    private readonly log: Logger,
    private readonly tls: () => TlsClientOptions | undefined,
    private readonly options: WatchdogOptions,
  ) {
    this.timer = setInterval(() => void Atomics.add(this.ticks, 0, 1), TICK_MS).unref();
    this.start();
  }

  setHeartbeat(bytes: Buffer, addresses: readonly string[]): void {
    this.update = { bytes, addresses };
    this.worker?.postMessage({ ...this.update, tls: this.tls() } satisfies WatchdogUpdate);
  }

  stop(): void {
    this.stopped = true;
    clearInterval(this.timer);
    void this.worker?.terminate();
  }

  private start(): void {
    const workerData: WatchdogWorkerData = { ...this.options, ticks: this.ticks };
    const resourceLimits = { maxOldGenerationSizeMb: 32, maxYoungGenerationSizeMb: 4 };
    // Loaded lazily, so that tools without a watchdog start faster.
    const threads = process.getBuiltinModule('node:worker_threads');
    const worker = new threads.Worker(join(__dirname, 'watchdog-thread.js'), { workerData, resourceLimits });
    worker.unref();
    worker.on('error', (error) => this.log.error({ ...errorFields(error) }, 'watchdog thread failed'));
    worker.on('exit', () => {
      if (!this.stopped) setTimeout(() => this.stopped || this.start(), RESTART_DELAY_MS).unref();
    });
    this.worker = worker;
    if (this.update !== undefined) this.setHeartbeat(Buffer.from(this.update.bytes), this.update.addresses);
  }
}
