import type { Host } from '@batonmq/host';
import { ChurnMap } from '@batonmq/host/internals';
import { clientMemoryOf, type Pool } from '@batonmq/remoting/internals';
import { POLL_BYTES, userOf, type Call } from '../call';
import type { Popper, Subscription } from './poppers';
import { Watch, type WatchDeps } from './watch';

/** The watches in use. Receives share one if the same notification, with the same credentials, serves them all. */
export class Watches {
  private readonly known = new ChurnMap<string, Watch>();
  private readonly deps: WatchDeps;
  private readonly memory: Pool;

  constructor(host: Pick<Host, 'clock' | 'timers' | 'limits'>) {
    this.deps = { host, ownBrokers: new Set() };
    this.memory = clientMemoryOf(host).state;
  }

  /**
   * Returns a watch for each replica group. The caller must release them.
   * @throws RequestRejected SYSTEM_BUSY over the memory budget
   */
  retain(brokerNames: readonly string[], subscription: Subscription, popper: Popper, call: Call): Watch[] {
    const { topic, group, filter, settings } = subscription;
    const user = userOf(call);
    const client = popper.isPerClient ? call.clientId : undefined;
    const key = JSON.stringify([user, client, topic, group, settings.isOrdered, filter.type, filter.expression]);
    const watches: Watch[] = [];
    try {
      for (const brokerName of brokerNames) {
        const watch = this.known.get(key + brokerName) ?? this.create(key + brokerName, brokerName, user);
        watch.retain();
        watches.push(watch);
      }
    } catch (error) {
      for (const watch of watches) watch.release();
      throw error;
    }
    return watches;
  }

  private create(key: string, brokerName: string, user: string | undefined): Watch {
    // The key and the notification each hold the filter, at up to two bytes per character.
    const reservation = this.memory.payer(user).reserve(POLL_BYTES + 4 * key.length);
    const watch = new Watch(this.deps, brokerName, () => {
      this.known.delete(key);
      reservation.release();
    });
    this.known.set(key, watch);
    return watch;
  }
}
