import type { Admin, DoctorReport, Topology } from '@batonmq/admin';
import { Cached } from './cached';

/** After a longer pause, a quick health check without a grace period comes first. */
const RECENT_CHECK_MS = 60_000;

interface Checked extends DoctorReport {
  readonly atMs: number;
  /** The states of the nodes when the check began. */
  readonly states: string;
}

/** A report of `doctor`. It is outdated if a node has changed its state since the check began. */
export type HealthReport = Omit<Checked, 'states'> & { readonly isOutdated: boolean };

const statesOf = ({ nameServers, controllers, groups }: Topology): string =>
  JSON.stringify([
    [...nameServers, ...controllers].map(({ state }) => state),
    groups.map(({ sends, replicas }) => [sends.kind, replicas.map(({ state, inSync }) => [state, inSync])]),
  ]);

/** Runs `doctor` on demand. A check waits for problems to clear, so it is much slower than the topology. */
export class Health {
  private readonly checked = new Cached<Checked>((previous) => this.check(previous), { freshMs: 2000, costFactor: 1 });

  constructor(
    private readonly admin: Pick<Admin, 'doctor'>,
    private readonly topology: Pick<Cached<Topology>, 'get'>,
    private readonly proxies: readonly string[],
  ) {}

  /** Undefined while the first check runs. */
  async report(): Promise<HealthReport | undefined> {
    const checked = await this.checked.peek();
    if (checked === undefined) return undefined;
    const { states, ...report } = checked;
    return { ...report, isOutdated: states !== statesOf(await this.topology.get()) };
  }

  private async check(previous: Checked | undefined): Promise<Checked> {
    const states = statesOf(await this.topology.get());
    const isRecent = previous !== undefined && Date.now() - previous.atMs < RECENT_CHECK_MS;
    const report = await this.admin.doctor({ proxies: this.proxies, ...(!isRecent && { gracePeriodMs: 0 }) });
    return { ...report, atMs: Date.now(), states };
  }
}
