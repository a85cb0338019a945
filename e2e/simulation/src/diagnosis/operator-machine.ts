import { Admin, type Finding } from '@batonmq/admin';
import { RemotingClient } from '@batonmq/remoting';
import { RouteClient } from '../clients/route-client';
import { WireClient } from '../clients/wire-client';
import type { Environment } from '../scenario/environment';
import { CLUSTER_USER } from '../scenario/settings';
import { WITHHOLDING_SUFFIX } from '../workloads/pop';

/** These workloads change users in the first replica group only, which `doctor` rightly reports. */
const WITH_LOCAL_USERS = ['users', 'hostile-tenant'];
/** The sections of the warnings about what applications suffer. */
const SIGNALS = ['rejected-requests', 'slow-sends', 'repeated-messages'];
const LAG = ['group-behind', 'offsets-beyond'];
const STALLS = [
  'group-stuck',
  'batch-stuck',
  'group-disabled',
  'subscriptions-differ',
  'queues-unowned',
  'topics-dropped',
];

/** One group withholds an ack on purpose. After a long outage, the warning of that outlasts the wait for it to end. */
const isProvoked = ({ kind, values }: Finding): boolean =>
  kind === 'messages-repeated' && String(values['group']).endsWith(WITHHOLDING_SUFFIX);

/** Runs tools on a machine that no partition includes. Whatever fails here fails because of the servers. */
export class OperatorMachine {
  private readonly host;
  private readonly credentials;
  private readonly client: WireClient;
  private readonly routes = new Map<string, RouteClient>();

  constructor(private readonly environment: Environment) {
    const { cluster } = environment;
    this.host = cluster.client('operator/tools');
    this.credentials = environment.has('acl') ? CLUSTER_USER : undefined;
    const note = (text: string): void => cluster.world.note(`operator: ${text}`);
    this.client = new WireClient(
      { host: this.host, remoting: new RemotingClient(this.host), note },
      () => '',
      this.credentials,
    );
    const nameServers = cluster.nameServers.map(({ address }) => address);
    for (const group of environment.groups.keys()) {
      this.routes.set(group, new RouteClient(this.client, nameServers, group, group));
    }
  }

  /** Like one run of `mqadmin`, the task gets new connections. */
  async withAdmin<T>(task: (admin: Admin) => Promise<T>): Promise<T> {
    const { namesrvAddress: nameServers, controllerAddress: controllers } = this.environment.cluster;
    const admin = new Admin({ host: this.host, nameServers, controllers, credentials: this.credentials });
    return task(admin).finally(() => admin.stop());
  }

  /**
   * Runs the production `doctor`.
   * @returns its major and critical findings, and with `withSignals` its warnings about what applications suffer
   */
  async doctor({ probe = false, withSignals = false } = {}): Promise<Finding[]> {
    const { cluster, groups, plan } = this.environment;
    const report = await this.withAdmin(async (admin) => {
      const first = await admin.doctor({ gracePeriodMs: 0, probe });
      if (first.hasInventory || first.checked.replicaGroups === groups.size) return first;
      // The report says that it cannot know of groups that are entirely down, unless they are named.
      return admin.doctor({ gracePeriodMs: 0, probe, brokerNames: [...groups.keys()] });
    });
    for (const { severity, what, remedy } of report.findings) {
      cluster.world.note(`doctor: ${severity}: ${what} => ${remedy}`);
    }
    const usersDiffer = WITH_LOCAL_USERS.some((name) => plan.workloads.includes(name));
    // The clients of the simulation are correct, so a stalled group is a fault of the cluster here.
    const stalls = report.warnings.filter(({ kind }) => STALLS.includes(kind));
    const problems = [...report.findings, ...stalls].filter(
      ({ severity, kind }) => severity !== 'minor' && !(usersDiffer && kind === 'users-differ'),
    );
    const signals = report.warnings
      .filter(({ section, kind }) => SIGNALS.includes(section) || LAG.includes(kind))
      .filter((warning) => !isProvoked(warning));
    return withSignals ? [...problems, ...signals] : problems;
  }

  /** Sends a valid message to the group's own topic, by its current route. @returns whether it was acknowledged */
  async send(group: string): Promise<boolean> {
    const route = this.routes.get(group) as RouteClient;
    await route.refresh();
    return route.master !== undefined && (await this.client.to(route.master).send(group, 'canary')).ok;
  }
}

export const summaryOf = (findings: readonly Finding[]): string =>
  findings.map(({ what }) => what).join(' | ') || 'nothing';
