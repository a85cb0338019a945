import { mergeCoverages } from '@batonmq/admin/internals';
import type { StreamedView, View } from '../output/view';
import type { ChangeView } from './absence';
import { brokerWait } from './broker-wait';
import type { Flags, ValuesOf } from './flags';
import type { Context, Subcommand } from './subcommand';

/** The options by which commands select their brokers. `brokers` has names, and `clusters` is a list. */
type Selection = Partial<
  Record<'cluster' | 'clusterName' | 'clusters' | 'broker' | 'brokerAddr' | 'brokers' | 'topic', string>
>;

const STOPPED_GROUPS = 'replica groups that are entirely down';

const listOf = (names: string): string[] => names.split(',').map((name) => name.trim());

/** An address has a port. */
export const isBrokerName = (broker: string): boolean => !broker.includes(':');

interface ClusterChange<F extends Flags> extends Omit<Subcommand<F>, 'run'> {
  /** Whether each broker applies the change by itself, so that `-b` needs no master. Default: false. */
  readonly isPerBroker?: boolean;
  /** Whether `-b` may also name a replica group. Default: false. */
  readonly takesBrokerName?: boolean;
  /** Rejects a wrong combination of options before anything is waited for. */
  checkOptions?(options: ValuesOf<F>): unknown;
  /** For a command that needs neither `-b` nor `-c`: the clusters that it changes then. */
  defaultClusters?(context: Context, options: ValuesOf<F>): Promise<readonly string[]>;
  /** @param missed the replica groups of the selected cluster that have no registered master */
  run(context: Context, options: ValuesOf<F>, missed: readonly string[]): Promise<ChangeView | StreamedView>;
}

/**
 * A subcommand that changes what each replica group stores for itself, such as users or topics. It first waits for
 * brokers that are starting. In a cluster, it changes the groups that it can reach, and then fails if the cluster has
 * others: those keep their old state.
 */
export const clusterChange = <F extends Flags>(command: ClusterChange<F>): Subcommand<F> => ({
  ...command,
  async run(context, options) {
    command.checkOptions?.(options);
    // This precedes the change, which may revoke the caller's own password.
    const { missed, inventory } = mergeCoverages(await waitForSelection(command, context, options));
    try {
      const view = await command.run(context, options, missed);
      if (inventory.kind !== 'complete') {
        context.printNote(
          `warning: a replica group may have been missed, because the controllers could not be asked: ${inventory.problem}`,
        );
      }
      if (missed.length > 0) return { ...view, failed: true };
      return 'isAboutAllGroups' in view && view.isAboutAllGroups === true && inventory.kind !== 'complete'
        ? withoutStoppedGroups(view, inventory.kind === 'failed')
        : view;
    } finally {
      if (missed.length > 0) {
        context.printNote(
          `mqadmin: not applied to ${missed.join(', ')}: no master is registered (repeat the command when there is one, or remove a retired group with cleanBrokerMetadata)`,
        );
      }
    }
  },
});

/**
 * Limits a statement about a whole cluster to the running brokers. It fails if the controllers should have named the
 * other replica groups, because the caller can then learn the truth by repeating the command later.
 */
const withoutStoppedGroups = (view: View, isFault: boolean): View => ({
  // A list of outcomes by broker says nothing about other brokers.
  json: Array.isArray(view.json) ? view.json : { ...(view.json as object), notChecked: STOPPED_GROUPS },
  lines: [...view.lines, `not checked: ${STOPPED_GROUPS}`],
  failed: isFault,
});

/** @returns the coverage of each selected cluster; none if single brokers are selected */
async function waitForSelection<F extends Flags>(command: ClusterChange<F>, context: Context, options: ValuesOf<F>) {
  const { broker, brokerAddr, brokers, cluster, clusterName, clusters, topic } = options as Selection;
  const wait = brokerWait(context);
  const forClusters = (names: readonly string[]) => Promise.all(names.map((name) => wait.forCluster(name, topic)));

  const address = broker ?? brokerAddr;
  if (address !== undefined && command.takesBrokerName === true && isBrokerName(address)) {
    await wait.forRegistration({ brokerName: address, topic });
    return [];
  }
  if (address !== undefined) {
    await wait.forAddress(address, { needsMaster: command.isPerBroker !== true });
    return [];
  }
  if (brokers !== undefined) {
    for (const brokerName of listOf(brokers)) await wait.forRegistration({ brokerName });
    return [];
  }

  const named = cluster ?? clusterName;
  if (named !== undefined) return forClusters([named]);
  if (clusters !== undefined) return forClusters(listOf(clusters));
  if (command.defaultClusters === undefined) return [];
  await wait.forRegistration({ topic });
  return forClusters(await command.defaultClusters(context, options));
}
