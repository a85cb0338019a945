import { shellWord } from '@batonmq/host/internals';

interface Replica {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly brokerId: number;
}

/** The command that elects a replica whatever is lost, for a POSIX shell. Any controller leads it to the leader. */
export const uncleanElection = (controller: string, { clusterName, brokerName, brokerId }: Replica): string =>
  `mqadmin electMaster -a ${shellWord(controller)} -c ${shellWord(clusterName)} -bn ${shellWord(brokerName)} -b ${brokerId} --unclean`;
