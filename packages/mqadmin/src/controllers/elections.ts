import type { History } from '@batonmq/admin';
import { incidentsOf, type Election } from '@batonmq/admin/internals';
import { requiredText, text, integerOr, refuseBrokerWithCluster } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { table, timeText } from '../output/view';
import { controllers } from './groups';
import { previewOf } from './preview';

const idOf = (id: number | undefined): string => (id === undefined ? 'none' : String(id));

const addressOf = ({ candidates }: Election, id: number | undefined): string =>
  candidates.find(({ brokerId }) => brokerId === id)?.address ?? 'none';

function lossText({ loss, lossRisk, masterBrokerId }: History['elections'][number]): string | undefined {
  if (masterBrokerId === undefined) return undefined;
  const text = loss.verdict === 'lost' ? `about ${loss.bytes} B` : loss.verdict;
  return lossRisk === undefined || loss.verdict === 'none' || loss.verdict === 'unknown'
    ? text
    : `${text} (${lossRisk})`;
}

const candidatesText = ({ candidates, masterEpoch }: Election): string =>
  candidates
    .map(({ brokerId, alive, inSync, maxOffset = -1 }) => {
      // There is no SyncStateSet before the first election.
      const standing = `${alive ? '' : ' down'}${inSync || masterEpoch === 1 ? '' : ' behind'}`;
      return `${brokerId}${standing}${maxOffset < 0 ? '' : `@${maxOffset}`}`;
    })
    .join(', ');

export const electionHistory = subcommand({
  flags: {
    controllerAddress: controllers,
    brokerName: text('-b, --brokerName <name>', 'one replica group (default: all)'),
    cluster: text('-c, --clusterName <name>', 'all replica groups of a cluster'),
    count: integerOr(20, '--count <count>', 'maximum number of rows per table, newest first'),
  },
  async run({ admin }, { brokerName, cluster, count }) {
    refuseBrokerWithCluster(brokerName, cluster);
    const history = await admin.controllers.history(brokerName, cluster, count);
    const unobserved = new Set(
      incidentsOf(history.elections).flatMap(({ steps, isStartKnown }) => (isStartKnown ? [] : steps)),
    );
    const durationOf = (one: Election): string | undefined =>
      one.durationMs === undefined ? undefined : `${unobserved.has(one) ? '>=' : ''}${one.durationMs}ms`;
    const elections = table(history.elections, {
      '#Time': ({ timeMs }) => timeText(timeMs),
      '#Broker Name': (one) => one.brokerName,
      '#MasterEpoch': ({ masterEpoch }) => masterEpoch,
      '#Master': (one) => `${idOf(one.formerMasterBrokerId)} -> ${idOf(one.masterBrokerId)}`,
      '#Cause': ({ cause }) => cause,
      '#Without Master': (one) => (one.isOngoing ? 'ongoing' : durationOf(one)),
      '#Loss': lossText,
      '#Truncated': ({ truncations }) =>
        truncations.map(({ brokerId, bytes }) => `${brokerId}: ${bytes} B`).join(', ') || undefined,
      '#Because': ({ because }) => because,
      '#Addresses': (one) => `${addressOf(one, one.formerMasterBrokerId)} -> ${addressOf(one, one.masterBrokerId)}`,
      '#Candidates': candidatesText,
    });
    const changes = table(history.syncStateChanges, {
      '#Time': ({ timeMs }) => timeText(timeMs),
      '#Broker Name': (one) => one.brokerName,
      '#Change': ({ brokerId, cause }) => `${brokerId} ${cause === 'caught-up' ? 'joined' : 'left'}`,
      '#Cause': ({ cause }) => cause,
      '#Address': ({ address }) => address,
      '#SyncStateSet': ({ syncStateSet }) => `[${syncStateSet.join(', ')}]`,
    });
    return { json: history, lines: [...elections.lines, '', ...changes.lines] };
  },
});

export const previewElection = subcommand({
  flags: {
    controllerAddress: controllers,
    brokerName: requiredText('-b, --brokerName <name>', 'the replica group; also -bn'),
    cluster: text('-c, --clusterName <name>', 'ignored (as accepted by electMaster): broker names are unique'),
  },
  run: ({ admin }, { brokerName }) => previewOf(admin, brokerName),
});
