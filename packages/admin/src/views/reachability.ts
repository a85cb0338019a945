import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { codeOf, type Host } from '@batonmq/host';
import type { AdminApis } from '../admin-apis';
import type { BrokerLocation } from '../cluster';

/** `hung`: no response within two seconds. `down`: the connection was refused or closed. */
export type NodeState = 'up' | 'hung' | 'down';

/** What the responding replica groups returned. */
export interface PartialList<T> {
  readonly items: T[];
  /** Broker names whose part is missing. */
  readonly unreachable: string[];
}

/** The broker to read from in each replica group. */
export interface Sources {
  readonly brokers: BrokerLocation[];
  readonly unreachable: string[];
}

const HUNG_AFTER_MS = 2000;
/** How long a broker or a replica group that nobody lists any more is remembered. */
export const UNLISTED_KEPT_MS = 3_600_000;

/** A node that responds with an error is up. */
export function stateAfter(error: unknown): NodeState {
  if (responseCodeOf(error) !== undefined) return 'up';
  return /TIMEOUT$/.test(codeOf(error) ?? '') ? 'hung' : 'down';
}

/** Finds the brokers that respond, so that a read model does not wait for the timeouts of the others. */
export class Reachability {
  /** When each replica group was last known. Name servers drop one that is down, and lists would look whole. */
  private knownAtMs = new Map<string, number>();

  constructor(
    private readonly admin: Pick<AdminApis, 'brokers' | 'topics' | 'rights'>,
    readonly host: Pick<Host, 'clock' | 'timers' | 'network'>,
  ) {}

  /** Replaces the replica groups that `sources` misses if they are not registered. */
  expect(brokerNames: readonly string[]): void {
    this.knownAtMs = new Map(brokerNames.map((name) => [name, this.host.clock.wallMs()]));
  }

  /** Stops waiting for a cheap request. @throws ClientError TIMEOUT */
  promptly<T>(request: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const cancel = this.host.timers.after(HUNG_AFTER_MS, () =>
        reject(new ClientError('TIMEOUT', `no response within ${HUNG_AFTER_MS} ms`)),
      );
      void request.then(resolve, reject).finally(cancel);
    });
  }

  /**
   * Picks the master of each replica group, or a slave if it has none, as clients do.
   * @param topic only the groups that have this topic
   * @throws ClientError NO_ROUTE, NOT_FOUND if no broker is registered
   */
  async sources(topic?: string): Promise<Sources> {
    const [registered, route] = await Promise.all([
      this.admin.brokers.find(),
      topic === undefined ? undefined : this.admin.topics.route(topic),
    ]);
    // Sorted by name and id, so the first of each name is the master.
    const candidates = registered.filter(
      ({ brokerName }, at) => registered[at - 1]?.brokerName !== brokerName && (route?.brokers.has(brokerName) ?? true),
    );
    const states = await Promise.all(
      candidates.map(({ address }) => this.promptly(this.admin.rights.scopeAt(address)).then(() => 'up', stateAfter)),
    );
    const silent = candidates.filter((_, at) => states[at] !== 'up').map(({ brokerName }) => brokerName);
    return {
      brokers: candidates.filter((_, at) => states[at] === 'up'),
      unreachable: [...silent, ...this.missingFrom(registered)].sort(),
    };
  }

  private missingFrom(registered: readonly BrokerLocation[]): string[] {
    const nowMs = this.host.clock.wallMs();
    const names = new Set(registered.map(({ brokerName }) => brokerName));
    for (const name of names) this.knownAtMs.set(name, nowMs);
    return [...this.knownAtMs].flatMap(([name, atMs]) =>
      names.has(name) || nowMs - atMs >= UNLISTED_KEPT_MS ? [] : name,
    );
  }
}

/** Reads from each source. A broker that fails meanwhile becomes unreachable; an error response is thrown. */
export async function collect<T>(
  sources: Sources,
  read: (broker: BrokerLocation) => Promise<readonly T[]>,
): Promise<PartialList<T>> {
  const unreachable = [...sources.unreachable];
  const parts = await Promise.all(
    sources.brokers.map((broker) =>
      read(broker).catch((error: unknown): T[] => {
        if (!isConnectionError(error)) throw error;
        unreachable.push(broker.brokerName);
        return [];
      }),
    ),
  );
  return { items: parts.flat(), unreachable: unreachable.sort() };
}

const isConnectionError = (error: unknown): boolean => /^CONNECT|TIMEOUT$/.test(codeOf(error) ?? '');
