import type { Files, Host } from '@batonmq/host';
import { WatchdogLoop, TICK_MS, diskProbe, type Watchdog, type WatchdogOptions } from '@batonmq/host/internals';
import type { SimProcess } from './process';

/** The Host subset available to the watchdog thread. */
export interface SimThread extends Pick<Host, 'clock' | 'timers' | 'network'> {
  readonly files: Pick<Files, 'open'>;
}

/** Simulates the watchdog thread, which keeps running while the event loop is stalled and exits with `process`. */
export function simWatchdog(
  process: SimProcess,
  timers: Host['timers'],
  begin: () => { readonly thread: SimProcess; readonly host: SimThread },
): (options: WatchdogOptions) => Watchdog {
  return (options) => {
    const { thread, host } = begin();
    process.threads.add(thread);
    let ticks = 0;
    const cancel = timers.every(TICK_MS, () => void ticks++);
    const watchdogLoop = new WatchdogLoop(host, options, {
      ticks: () => ticks,
      probeDisk: diskProbe(host.files, options.probeFile),
    });
    return {
      setHeartbeat: (bytes, addresses) => watchdogLoop.setHeartbeat(bytes, addresses),
      stop: () => {
        cancel();
        watchdogLoop.stop();
        process.threads.delete(thread);
      },
    };
  };
}
