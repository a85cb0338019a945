import { requiredText, text, integerOr } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { table, timeText } from '../output/view';
import { controllers } from './groups';
import { previewOf } from './preview';

const idOf = (id: number | undefined): string => (id === undefined ? 'none' : String(id));

export const electionHistory = subcommand({
  flags: {
    controllerAddress: controllers,
    brokerName: text('-b, --brokerName <name>', 'one replica group (default: all)'),
    cluster: text('-c, --clusterName <name>', 'all replica groups of a cluster'),
    count: integerOr(20, '--count <count>', 'maximum number of elections, newest first'),
  },
  async run({ admin }, { brokerName, cluster, count }) {
    const elections = await admin.controllers.elections(brokerName, cluster, count);
    return table(elections, {
      '#Time': ({ timeMs }) => timeText(timeMs),
      '#Broker Name': (one) => one.brokerName,
      '#MasterEpoch': ({ masterEpoch }) => masterEpoch,
      '#Master': ({ masterBrokerId, formerMasterBrokerId }) =>
        `${idOf(formerMasterBrokerId)} -> ${idOf(masterBrokerId)}`,
      '#Cause': ({ cause }) => cause,
      '#Because': ({ because, mayLoseMessages }) =>
        mayLoseMessages === true ? `${because}, may have lost messages` : because,
      '#Candidates': ({ candidates }) =>
        candidates
          .map(
            ({ brokerId, alive, inSync, maxOffset }) =>
              `${brokerId}${alive ? '' : ' down'}${inSync ? '' : ' behind'}${maxOffset === undefined ? '' : `@${maxOffset}`}`,
          )
          .join(', '),
    });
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
