import { Admin } from '@batonmq/admin';
import { silentLog } from '@batonmq/host';
import { refusal } from '../refusals';
import type { ClusterAccess } from '../options';

/** No broker has this cluster name, so a client that is limited to it reaches only name servers and controllers. */
export const NO_CLUSTER = '';

/**
 * The one cluster that a console manages: the configured one, or else the only one that it finds. The choice is final,
 * so that no change goes to another cluster because this one is down.
 */
export class ClusterChoice {
  private readonly seen = new Set<string>();
  private chosen: string;

  constructor(private readonly access: ClusterAccess) {
    this.chosen = access.cluster ?? NO_CLUSTER;
  }

  /** `NO_CLUSTER` until there is a choice. */
  get name(): string {
    return this.chosen;
  }

  /**
   * Returns the options for a client of that cluster.
   * @throws ConsoleError CLUSTER_REQUIRED; ClientError REQUEST_FAILED if the name servers deny the credentials
   */
  async accessAs(credentials: ClusterAccess['credentials']): Promise<ClusterAccess> {
    const access = { ...this.access, credentials };
    if (this.chosen === NO_CLUSTER) {
      const admin = new Admin({ ...access, cluster: undefined, log: silentLog });
      const found = await admin.registeredClusters().finally(() => admin.stop());
      this.chosen ||= this.onlyOf(found.keys());
    }
    return { ...access, cluster: this.chosen };
  }

  private onlyOf(found: Iterable<string>): string {
    for (const name of found) this.seen.add(name);
    const names = [...this.seen].sort();
    if (names.length < 2) return names[0] ?? NO_CLUSTER;
    throw refusal('several-clusters', { names: names.join(', ') });
  }
}
