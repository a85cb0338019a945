import { ClientError, type ReplicaGroup } from '@batonmq/admin';
import { ResponseCode, responseCodeOf } from '@batonmq/admin/internals';
import { absent, withAbsence } from '../cli/absence';
import { flag, requiredText, text, integer, refuseBrokerWithCluster } from '../cli/flags';
import { subcommand, type Context } from '../cli/subcommand';
import type { View } from '../output/view';
import { lossOf, previewOf } from './preview';

export const controllers = text(
  '-a, --controllerAddress <list>',
  'controllers, host:port;host:port (default: from the broker configuration)',
);

/**
 * Whether the controllers that were asked are certainly the intended ones, so that what they lack is absent. Clusters
 * that share name servers may have different controllers, and discovery finds only those of one cluster.
 */
export async function areIntended({ admin }: Context, address: string | undefined, cluster?: string): Promise<boolean> {
  if (address !== undefined) return true;
  const names = [...(await admin.clusterInfo()).clusters.keys()];
  return new Set(cluster === undefined ? names : [...names, cluster]).size <= 1;
}

/** Returns the given broker name, or all broker names of the cluster. */
async function namesOf(
  { admin }: Context,
  brokerName: string | undefined,
  cluster: string | undefined,
): Promise<string[]> {
  refuseBrokerWithCluster(brokerName, cluster);
  if (brokerName !== undefined) return [brokerName];
  if (cluster === undefined) {
    throw new ClientError('BAD_OPTION', 'either -b, --brokerName or -c, --clusterName is needed');
  }
  const names = await admin.controllers.groupNames(cluster);
  if (names.length === 0) throw new ClientError('NOT_FOUND', `the cluster ${cluster} has no replica group`);
  return names;
}

/** Uses RocketMQ's output format, which scripts parse (controller.md 12). */
function groupLines(brokerName: string, group: ReplicaGroup): string[] {
  const replica = (label: string) => (one: ReplicaGroup['inSync'][number]) => [
    '',
    `${label}:\tReplicaIdentity{brokerName='${brokerName}', brokerId=${one.brokerId}, brokerAddress='${one.brokerAddress}', alive=${one.alive}}`,
  ];
  return [
    '',
    `#brokerName\t${brokerName}`,
    `#MasterBrokerId\t${group.masterBrokerId ?? 'null'}`,
    `#MasterAddr\t${group.masterAddress ?? 'null'}`,
    `#MasterEpoch\t${group.masterEpoch}`,
    `#SyncStateSetEpoch\t${group.syncStateSetEpoch}`,
    `#SyncStateSetNums\t${group.inSync.length}`,
    ...group.inSync.flatMap(replica('InSyncReplica')),
    ...group.notInSync.flatMap(replica('NotInSyncReplica')),
  ];
}

export const getSyncStateSet = subcommand({
  flags: {
    controllerAddress: controllers,
    brokerName: text('-b, --brokerName <name>', 'one replica group'),
    cluster: text('-c, --clusterName <name>', 'all replica groups of a cluster'),
    interval: integer('-i, --interval <seconds>', 'repeat at this interval'),
  },
  async run(context, { brokerName, cluster }): Promise<View> {
    const names = await namesOf(context, brokerName, cluster);
    const groups = await context.admin.controllers.groups(names);
    const unknown = names.filter((name) => !groups.has(name));
    if (groups.size === 0) {
      throw new ClientError('NOT_FOUND', `the controller does not know the broker name ${unknown.join(', ')}`);
    }
    return {
      json: Object.fromEntries(groups),
      lines: [...groups].flatMap(([name, group]) => groupLines(name, group)),
      failed: unknown.length > 0,
    };
  },
});

/** Shared with `isSafeToStop`. */
export const allowMissingFiles = flag(
  '--allowMissingFiles',
  'accept losing the pending and unread messages in old commit log files that the next master lacks',
);

export const electMaster = subcommand({
  destructive: true,
  flags: {
    controllerAddress: controllers,
    brokerId: integer('-b, --brokerId <id>', "the replica's id at the controller"),
    brokerName: requiredText('--brokerName <name>', 'the replica group; also -bn'),
    cluster: text('-c, --clusterName <name>', 'cluster of the replica group'),
    unclean: flag(
      '--unclean',
      'accept losing acknowledged messages: elect a lagging replica, or replace a live RocketMQ master',
    ),
    allowMissingFiles,
    preview: flag('--preview', 'only list the candidates and the messages each would lose'),
  },
  async run({ admin, confirmAction, printNote }, flags) {
    const { brokerId, brokerName, cluster, unclean, preview } = flags;
    if (preview) return previewOf(admin, brokerName);
    if (brokerId === undefined || cluster === undefined) {
      throw new ClientError('BAD_OPTION', '-b, --brokerId and -c, --clusterName are required, except with --preview');
    }

    const before = await admin.replicaGroup(brokerName);
    const what = `make replica ${brokerId} master of ${brokerName} in place of ${before?.masterBrokerId ?? '(none)'}`;
    // New controllers can adopt a group with this election, but have nothing to preview.
    const cost = async (): Promise<string> =>
      before === undefined
        ? 'messages that only other replicas have are lost'
        : lossOf(await admin.controllers.previewElection(brokerName), brokerId);
    await confirmAction(`${what}${unclean ? `; ${await cost()}` : ''}`);

    try {
      await admin.controllers.elect(cluster, brokerName, brokerId, unclean, {
        allowMissingFiles: flags.allowMissingFiles,
      });
    } catch (error) {
      const isKept = responseCodeOf(error) === ResponseCode.CONTROLLER_MASTER_STILL_EXIST;
      if (!isKept || (await admin.replicaGroup(brokerName))?.masterBrokerId !== brokerId) throw error;
      printNote(`mqadmin: replica ${brokerId} is already master of ${brokerName}`);
    }

    const group = await admin.replicaGroup(brokerName);
    const members = [...(group?.inSync ?? []), ...(group?.notInSync ?? [])].sort((a, b) => a.brokerId - b.brokerId);
    return {
      json: { cluster, brokerName, ...group },
      lines: [
        '',
        `#ClusterName\t${cluster}`,
        `#BrokerName\t${brokerName}`,
        `#BrokerMasterAddr\t${group?.masterAddress ?? 'null'}`,
        `#MasterEpoch\t${group?.masterEpoch ?? 'null'}`,
        `#SyncStateSetEpoch\t${group?.syncStateSetEpoch ?? 'null'}`,
        ...members.map((one) => `\t#Broker\t${one.brokerId}\t${one.brokerAddress}`),
      ],
    };
  },
});

export const cleanBrokerMetadata = subcommand({
  destructive: true,
  flags: {
    controllerAddress: controllers,
    brokerName: requiredText('--brokerName <name>', 'the replica group; also -bn'),
    ids: text('-b, --brokerControllerIdsToClean <list>', 'replicas to remove: 1;2;3 (default: the whole group)'),
    cluster: text('-c, --clusterName <name>', 'cluster of the replica group'),
    includeAlive: {
      ...integer('-l, --cleanLivingBroker', 'also remove live replicas'),
      read: (value: unknown) => value === true,
    },
  },
  async run(context, { controllerAddress, brokerName, ids, cluster, includeAlive }) {
    const { admin, confirmAction } = context;
    const list = (ids ?? '').split(';').filter(Boolean).map(Number);
    const odd = list.find((id) => !Number.isSafeInteger(id) || id < 1);
    if (odd !== undefined) {
      throw new ClientError('BAD_OPTION', `--brokerControllerIdsToClean: ids joined with ";", not ${ids}`);
    }
    const who = list.length === 0 ? 'all replicas' : `replicas ${list.join(', ')}`;
    await confirmAction(`remove ${who} of ${brokerName} from the controller metadata`);

    const before = await admin.replicaGroup(brokerName);
    try {
      await admin.controllers.clean(cluster, brokerName, list, includeAlive);
    } catch (error) {
      const isRejected = responseCodeOf(error) === ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA;
      if (!isRejected || before !== undefined || !(await areIntended(context, controllerAddress, cluster))) throw error;
      return absent(`the controllers have no replica group ${brokerName}`);
    }

    const known = [...(before?.inSync ?? []), ...(before?.notInSync ?? [])].map(({ brokerId }) => brokerId);
    const unknown = list.filter((id) => !known.includes(id));
    const line = `clear broker ${brokerName} metadata from controller success!`;
    const view = { json: { brokerName, ids: list }, lines: [line] };
    return withAbsence(view, unknown.length > 0, `${brokerName} had no replica ${unknown.join(', ')}`);
  },
});
