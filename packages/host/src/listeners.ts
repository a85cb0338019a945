import { errorFields } from './errors';
import type { Cancel, Logger } from './host';

/**
 * The subscribers to one kind of event. They are users' code, so an exception or a rejected promise is logged and
 * affects neither the emitter nor the other subscribers.
 */
export class Listeners<Event> {
  private readonly subscriptions = new Set<{ readonly listener: (event: Event) => unknown }>();

  /** @param eventName appears in the log line of a failure */
  constructor(
    private readonly log: Pick<Logger, 'error'>,
    private readonly eventName: string,
  ) {}

  /** @returns a function that unsubscribes */
  add(listener: (event: Event) => unknown): Cancel {
    const subscription = { listener };
    this.subscriptions.add(subscription);
    return () => void this.subscriptions.delete(subscription);
  }

  /**
   * Calls the listeners in a microtask, so that a listener that calls back into the emitter finds its change complete.
   */
  emit(event: Event): void {
    for (const subscription of this.subscriptions) {
      Promise.resolve()
        .then(() => this.subscriptions.has(subscription) && subscription.listener(event))
        .catch((error: unknown) =>
          this.log.error({ event: this.eventName, ...errorFields(error) }, 'a listener failed'),
        );
    }
  }
}
