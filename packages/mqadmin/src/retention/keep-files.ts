import { ClientError, type BrokerLocation, type BrokerSelector, type ReplicaRetention } from '@batonmq/admin';
import { clusterChange } from '../cli/cluster-change';
import { flag } from '../cli/flags';
import { printedCommand } from '../cli/printed-command';
import type { Context } from '../cli/subcommand';
import { bytesText } from '../output/bytes-text';
import { counted } from '../output/counted';
import { done, type View } from '../output/view';
import { showDeletions } from './confirm-expiry';
import { groupOrCluster, groupSelectorOf } from './selection';

export const keepFiles = clusterChange({
  destructive: true,
  takesBrokerName: true,
  flags: {
    ...groupOrCluster,
    off: flag('--off', 'write no more kept files, as before a migration to RocketMQ; exits with 0 once none is left'),
  },
  checkOptions(options) {
    if ((options.broker ?? options.clusterName) !== undefined) return groupSelectorOf(options);
    throw new ClientError('BAD_OPTION', 'either -b, --broker or -c, --clusterName is needed');
  },
  run: (context, { off, ...where }) => (off ? turnOff : turnOn)(context, groupSelectorOf(where)),
});

const namesOf = (masters: readonly BrokerLocation[]): string => masters.map((one) => one.brokerName).join(', ');

async function turnOn(context: Context, selector: BrokerSelector): Promise<View> {
  const plan = await context.admin.retention.planKeepFiles(selector);
  const unchanged = plan.unchanged.map(({ brokerName }) => `${brokerName} keeps files already`);
  if (plan.masters.length === 0) return done(unchanged);

  for (const name of plan.withoutInventory) {
    context.printNote(`warning: ${name} has no controllers, so a slave that is down has not been checked`);
  }
  await context.confirmAction(
    `make ${namesOf(plan.masters)} keep files, which rules out a rollback to an earlier release`,
    ...showDeletions(context, plan.deletions),
  );
  await plan.apply();
  const changed = plan.masters.map(
    ({ brokerName }) => `${brokerName} keeps files now; a rollback to an earlier release is no longer possible`,
  );
  return done([...changed, ...unchanged]);
}

/** This deletes nothing and is repeated, so it needs no confirmation. */
async function turnOff(context: Context, selector: BrokerSelector): Promise<View> {
  const { admin } = context;
  if (context.isDryRun) {
    await context.confirmAction(`stop keeping files in ${namesOf(await admin.brokers.masters(selector))}`);
  }
  const groups = await admin.retention.stopKeepingFiles(selector);
  return {
    json: groups,
    lines: groups.flatMap((group) => remainderOf(context, group)),
    failed: groups.some(({ retention }) => retention?.keptFileCount !== 0),
  };
}

function remainderOf(context: Context, replica: ReplicaRetention): string[] {
  const { brokerName, address, replicaAddress = 'its replicas', retention, problem } = replica;
  const stopped = `${brokerName} does not keep files`;
  if (retention === undefined) return [`${stopped}; it is unknown how many are left at ${replicaAddress}: ${problem}`];
  if (retention.keptFileCount === 0) return [`${stopped}, and ${replicaAddress} has none left`];
  const left = `${counted(retention.keptFileCount, 'kept file')} with ${bytesText(retention.keptBytes)}`;
  return [
    `${stopped}, but ${replicaAddress} still has ${left}; repeat this command until none is left`,
    `  their topics: ${printedCommand(context, 'retention', '-b', replicaAddress)}`,
    `  who has yet to read them: ${printedCommand(context, 'isDrained', '-b', address)}`,
  ];
}
