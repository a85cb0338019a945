import { controllerStorePath } from '@batonmq/config';
import type { RemotingClient } from '@batonmq/remoting';
import type { ReplicaGroups } from '../core/replica-group-state';
import type { ControllerSettings } from './controller-configuration';

/** What access control needs of a controller to fetch and keep the users of its clusters. */
export interface UserSource {
  /** The file in which the fetched users are kept across restarts. */
  readonly usersPath: string;
  readonly client: Pick<RemotingClient, 'invoke'>;
  /** All replica groups. `masterAddress` is undefined for a group without a master. */
  groups(): { clusterName: string; brokerName: string; masterAddress: string | undefined }[];
}

/** Several controllers may share a `controllerStorePath`. The file is outside the Raft store, which can be replaced. */
export const usersPathOf = (config: ControllerSettings, homeDir: string, selfId: string): string =>
  `${controllerStorePath(config, homeDir)}/users-${selfId.replace(/[^\w.-]/g, '_')}.json`;

export const groupsOf = (groups: ReplicaGroups): ReturnType<UserSource['groups']> =>
  Array.from(groups.values(), ({ clusterName, brokerName, replicas, masterBrokerId }) => ({
    clusterName,
    brokerName,
    masterAddress: masterBrokerId === undefined ? undefined : replicas.get(masterBrokerId)?.address,
  }));
