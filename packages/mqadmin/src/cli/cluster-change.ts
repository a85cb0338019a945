import type { View } from '../output/view';
import type { Flags, ValuesOf } from './flags';
import type { Context, Subcommand } from './subcommand';

/** The options by which commands select their brokers. */
type Selection = Partial<Record<'cluster' | 'clusterName' | 'clusters' | 'broker' | 'brokerAddr' | 'brokers', string>>;

/** @returns undefined if neither brokers nor clusters are selected */
function selectedClusters(selection: Selection): string[] | undefined {
  if ((selection.broker ?? selection.brokerAddr ?? selection.brokers) !== undefined) return [];
  const cluster = selection.cluster ?? selection.clusterName;
  if (cluster !== undefined) return [cluster];
  return selection.clusters?.split(',').map((name) => name.trim());
}

interface ClusterChange<F extends Flags> extends Omit<Subcommand<F>, 'run'> {
  /** For a command that needs neither `-b` nor `-c`: the clusters that it changes then. */
  defaultClusters?(context: Context, options: ValuesOf<F>): Promise<readonly string[]>;
  /** @param missed the replica groups of the selected cluster that have no registered master */
  run(context: Context, options: ValuesOf<F>, missed: readonly string[]): Promise<View>;
}

/**
 * A subcommand that changes what each replica group stores for itself, such as users or topics. In a cluster, it
 * changes the groups that it can reach, and then fails if the cluster has others: those keep their old state.
 */
export const clusterChange = <F extends Flags>(command: ClusterChange<F>): Subcommand<F> => ({
  ...command,
  async run(context, options) {
    const clusters =
      selectedClusters(options as Selection) ?? (await command.defaultClusters?.(context, options)) ?? [];
    // This comes first, because the change may revoke the caller's own password.
    const coverages = await Promise.all(clusters.map((cluster) => context.admin.coverageOf(cluster)));
    const missed = coverages.flatMap((one) => one.missed);
    const problem = coverages.find((one) => one.problem !== undefined)?.problem;
    try {
      const view = await command.run(context, options, missed);
      if (problem !== undefined) {
        context.printNote(
          `warning: a replica group may have been missed, because the controllers could not be asked: ${problem}`,
        );
      }
      return missed.length === 0 ? view : { ...view, failed: true };
    } finally {
      if (missed.length > 0) {
        context.printNote(
          `mqadmin: not applied to ${missed.join(', ')}: no master is registered (repeat the command when there is one, or remove a retired group with cleanBrokerMetadata)`,
        );
      }
    }
  },
});
