import { canRead, type TopicRoute } from '@batonmq/cluster-client';
import { isPermanent } from '../session/events';
import type { Session } from '../session/session';

const RETRY_MS = 100;
const PERMANENT_RETRY_MS = 3000;

/** Fetches messages from one replica group once, or waits until it is worth trying. */
export type Poll = () => Promise<void>;

/** Repeats the polls of each replica group of a topic, and reports those that keep failing. */
export class BrokerPolls {
  private readonly loops = new Map<string, Promise<unknown>>();
  private readonly stopping = new AbortController();

  /** @param pollsOf creates the polls of a replica group, which run concurrently */
  constructor(
    private readonly session: Session,
    private readonly topic: string,
    private readonly pollsOf: (brokerName: string) => readonly Poll[],
  ) {}

  /** Fires at `stop`. */
  get signal(): AbortSignal {
    return this.stopping.signal;
  }

  get hasStarted(): boolean {
    return this.loops.size > 0;
  }

  /** Adds new replica groups. One without a master can be missing from the route, so none is removed. */
  follow({ queues }: TopicRoute): void {
    for (const { brokerName } of queues.filter(canRead)) {
      if (this.loops.has(brokerName)) continue;
      this.loops.set(brokerName, Promise.all(this.pollsOf(brokerName).map((poll) => this.repeat(brokerName, poll))));
    }
  }

  /** @returns resolves when the running polls have ended */
  stop(): Promise<unknown> {
    this.stopping.abort();
    return Promise.all(this.loops.values());
  }

  private async repeat(brokerName: string, poll: Poll): Promise<void> {
    const { session, signal } = this;
    const operation = `receiving from ${brokerName}`;
    while (!signal.aborted) {
      try {
        await poll();
        session.events.recovered(operation);
      } catch (error) {
        if (signal.aborted) return;
        session.events.failed(operation, error);
        await this.recover(error).catch(() => {});
      }
    }
  }

  private async recover(error: unknown): Promise<void> {
    const { session, signal } = this;
    await session.pause(isPermanent(error) ? PERMANENT_RETRY_MS : RETRY_MS, signal);
    await session.within(Infinity, session.routes.refresh(this.topic), signal);
  }
}
