import type { Cancel, Lifecycle } from '@batonmq/host';
import { FanOutQueue } from './limits/fan-out-queue';
import { resolveReplicaNames } from './network/replica-names';
import { trackStoreHost } from './network/store-host';
import type { WithReporting } from './steps/reporting';
import { openStore, type ExpiredLog } from './storage/open-store';

const EXPIRE_CLIENTS_MS = 10_000;

/** Starts and stops the store, the tables and the core's background tasks. `start` throws what `openStore` throws. */
export function coreLifecycle(core: WithReporting, expiredLog: ExpiredLog | undefined): Lifecycle {
  const { host, config, store, tables, remoting, checkpointer, rates, symptoms } = core;
  const tasks: Cancel[] = [];
  let isLoaded = false;

  async function start(): Promise<void> {
    await openStore(core, expiredLog);
    tasks.push(await trackStoreHost(host, store, config.brokerIP1));
    tasks.push(resolveReplicaNames(core));
    tasks.push(expireClientsPeriodically(core));
    isLoaded = true;

    checkpointer.start();
    rates.start();
    symptoms.start();
  }

  async function stop(): Promise<void> {
    for (const cancel of tasks.splice(0)) cancel();
    rates.stop();
    symptoms.stop();
    checkpointer.stop();
    await remoting.stop();

    // After a failed start, the state in memory is not what the files hold.
    if (isLoaded) await checkpointer.save();
    await tables.stop();
    await store.stop();

    // Stopping the store flushed the log, so the remaining progress can be saved.
    if (isLoaded) await checkpointer.save();
  }

  return { start, stop };
}

function expireClientsPeriodically({ host, clients, popSubscriptions }: WithReporting): Cancel {
  const rechecks = new FanOutQueue(host);
  return host.timers.every(EXPIRE_CLIENTS_MS, () => {
    clients.expire();
    popSubscriptions.expire();
    clients.removeRevoked(rechecks);
  });
}
