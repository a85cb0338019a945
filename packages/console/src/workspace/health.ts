import type { Admin, DoctorReport, Topology } from '@batonmq/admin';
import { Cached } from './cached';

/** After a longer pause, a quick health check without a grace period comes first. */
const RECENT_CHECK_MS = 60_000;

interface Checked extends DoctorReport {
  readonly atMs: number;
  /** How often the nodes had been seen to change when the check began. */
  readonly changes: number;
}

/** A report of `doctor`. It is outdated if a node has changed its state since the check began. */
export type HealthReport = Omit<Checked, 'changes'> & { readonly isOutdated: boolean };

const statesOf = ({ nameServers, controllers, groups }: Topology): string =>
  JSON.stringify([
    [...nameServers, ...controllers].map(({ state }) => state),
    groups.map(({ sends, replicas }) => [sends.kind, replicas.map(({ state, inSync }) => [state, inSync])]),
  ]);

/** Runs `doctor` on demand. A check waits for problems to clear, so it is much slower than the topology. */
export class Health {
  private readonly checked = new Cached<Checked>((previous) => this.check(previous), { freshMs: 2000, costFactor: 1 });
  private states = '';
  private changes = 0;

  constructor(
    private readonly admin: Pick<Admin, 'doctor'>,
    private readonly topology: Pick<Cached<Topology>, 'get'>,
    private readonly proxies: readonly string[],
  ) {}

  /** Undefined while the first check runs. */
  async report(): Promise<HealthReport | undefined> {
    const checked = await this.checked.peek();
    if (checked === undefined) return undefined;
    const { changes, ...report } = checked;
    return { ...report, isOutdated: changes !== (await this.countChanges()) };
  }

  /** A count, because a fault can begin and end during one check. */
  private async countChanges(): Promise<number> {
    const states = statesOf(await this.topology.get());
    if (states !== this.states) this.changes++;
    this.states = states;
    return this.changes;
  }

  private async check(previous: Checked | undefined): Promise<Checked> {
    const changes = await this.countChanges();
    const isRecent = previous !== undefined && Date.now() - previous.atMs < RECENT_CHECK_MS;
    const report = await this.admin.doctor({ proxies: this.proxies, ...(!isRecent && { gracePeriodMs: 0 }) });
    return { ...report, atMs: Date.now(), changes };
  }
}
