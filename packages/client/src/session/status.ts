import { mastersOf } from '@batonmq/cluster-client';
import { codeOf, textOf } from '@batonmq/host';
import { DEFAULT_TOPIC } from '@batonmq/message';
import { ClientError, type ClientErrorCode } from '../errors';
import type { HeartbeatSender } from './heartbeat-sender';
import type { Session } from './session';

/** The result of a client's `status`. It can be serialized as JSON. */
export interface ClientStatus {
  /** Whether `problems` is empty. */
  readonly ready: boolean;
  /** Why the client cannot send or receive now. */
  readonly problems: readonly string[];
  /** The `warning` events of the last minute. They do not affect `ready`. */
  readonly warnings: readonly { readonly code: ClientErrorCode; readonly message: string }[];
  /**
   * How many handler calls have exceeded `handlerTimeoutMs` and have not returned yet. They do not count against
   * `concurrency`, and do not affect `ready`.
   */
  readonly timedOutHandlers: number;
}

/** After this time the cached route is used, because a client that has one works without name servers. */
const REFRESH_TIMEOUT_MS = 300;

/**
 * Checks that each topic has a master that accepts this client's heartbeat, or without topics, that a name server
 * responds. One master is enough: otherwise the loss of one replica group would take every instance out of service.
 * @returns a text for each check that failed
 */
export async function connectionProblems(
  session: Session,
  heartbeats: HeartbeatSender,
  topics: readonly string[],
): Promise<string[]> {
  const responses = new Map<string, Promise<void>>();

  function probe(address: string): Promise<void> {
    return responses.getOrInsertComputed(address, () => heartbeats.sendTo(address));
  }

  async function problemsOf(topic: string): Promise<string[]> {
    try {
      await session.within(REFRESH_TIMEOUT_MS, session.routes.refresh(topic)).catch(() => {});
      const masters = mastersOf(await session.routeToSend(topic));
      if (masters.length === 0) throw new ClientError('NO_ROUTE', 'it has no master now');
      await Promise.any(masters.map(probe)).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
      return [];
    } catch (error) {
      return [`the topic ${topic} is unavailable: ${textOf(error)}`];
    }
  }

  if (topics.length > 0) return (await Promise.all(topics.map(problemsOf))).flat();
  return session.routes.refresh(DEFAULT_TOPIC).then(
    () => [],
    (error: unknown) => (codeOf(error) === 'NO_NAME_SERVER' ? [textOf(error)] : []),
  );
}
