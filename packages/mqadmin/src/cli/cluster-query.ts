import type { Admin } from '@batonmq/admin';
import { mergeCoverages } from '@batonmq/admin/internals';
import type { Flags } from './flags';
import { silentControllers } from './silent-controllers';
import type { Subcommand } from './subcommand';

/** The options by which queries select their brokers. */
type Selection = Partial<
  Record<'cluster' | 'clusterName' | 'broker' | 'brokerAddr' | 'brokerName' | 'parent' | 'topic', string>
>;

interface ClusterQuery<F extends Flags> extends Subcommand<F> {
  /** Whether a result with a gap is a failure, like an export. Default: it is a display, and gets a warning. */
  readonly mustBeComplete?: boolean;
}

/** A subcommand that asks the registered brokers. It names the replica groups that are not among them. */
export const clusterQuery = <F extends Flags>(command: ClusterQuery<F>): Subcommand<F> => ({
  ...command,
  async run(context, options) {
    const selection = options as Selection;
    if ((selection.broker ?? selection.brokerAddr ?? selection.brokerName) !== undefined) {
      return command.run(context, options);
    }

    const [coverages, view] = await Promise.all([coveragesOf(context.admin, selection), command.run(context, options)]);
    const { missed: stopped, inventory } = mergeCoverages(coverages);
    // A failover can begin and end while the command runs.
    const missed = [...new Set([...stopped, ...context.admin.takeSkippedGroups()])];
    const isFailure = command.mustBeComplete === true;
    if (missed.length > 0) {
      const names = missed.join(', ');
      context.printNote(`${isFailure ? 'mqadmin' : 'warning'}: the result may lack ${names}: no master is registered`);
    }
    if (inventory.kind === 'failed') context.printNote(silentControllers(inventory.problem));
    return isFailure && (missed.length > 0 || inventory.kind === 'failed') ? { ...view, failed: true } : view;
  },
});

async function coveragesOf(admin: Admin, { cluster, clusterName, parent, topic }: Selection) {
  // The command itself reports an unknown topic, a denial, or name servers that do not respond.
  const clusters = await clustersOf(admin, cluster ?? clusterName, parent ?? topic).catch(() => []);
  return Promise.all(clusters.map((name) => admin.coverageOf(name)));
}

async function clustersOf(admin: Admin, cluster: string | undefined, topic: string | undefined): Promise<string[]> {
  if (cluster !== undefined) return [cluster];
  return topic === undefined ? [...(await admin.registeredClusters()).keys()] : admin.topics.clustersOf(topic);
}
