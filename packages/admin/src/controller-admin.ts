import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { Requests, type Election, type ElectionPreview, type UnlistedBroker } from '@batonmq/protocol';
import { ResponseCode, type HeaderOf } from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';
import { discoverControllers } from './address-discovery';
import { clusterInfo } from './cluster';
import { isNotAdmitted } from './errors';
import { lossOf, type History } from './incidents';
import { RocketMqControllers } from './rocketmq-controllers';

/** A member of a replica group. `brokerId` is assigned by the controller and does not indicate the role. */
export interface Replica {
  readonly brokerId: number;
  readonly brokerAddress: string;
  readonly alive: boolean;
  /** An asyncLearner, which never joins the SyncStateSet. Known only among BatonMQ brokers and controllers. */
  readonly learner?: boolean | undefined;
  /** Why it could not serve as master, such as `disk-full`. Known only among BatonMQ brokers and controllers. */
  readonly unfit?: string | undefined;
  /** It is outside the SyncStateSet, but may still be elected. Known only among BatonMQ brokers and controllers. */
  readonly eligible?: boolean | undefined;
}

/** A replica group as reported by the active controller. Master id and address are undefined without a master. */
export interface ReplicaGroup {
  readonly masterBrokerId: number | undefined;
  readonly masterAddress: string | undefined;
  readonly masterEpoch: number;
  readonly syncStateSetEpoch: number;
  readonly inSync: readonly Replica[];
  readonly notInSync: readonly Replica[];
}

/** The replica groups that the controllers know, by broker name. */
export interface Inventory {
  readonly groups: Map<string, ReplicaGroup>;
  /** Cluster names. Undefined if the controllers cannot list their groups; `groups` may then be incomplete. */
  readonly clusters: ReadonlyMap<string, string> | undefined;
  /** The running brokers that are in no group. RocketMQ's controllers do not report them. */
  readonly unlisted?: readonly UnlistedBroker[] | undefined;
  /** The addresses of the brokers that did not start, because their store belongs to another cluster or group. */
  readonly foreignStores?: readonly string[] | undefined;
}

/** A controller's view of its group: leader, peers and learners. */
export type ControllerMetadata = HeaderOf<typeof Requests.ControllerGetMetadataInfo.response.header>;

/** A replica as the controller saw it in an election. */
export type Candidate = Election['candidates'][number];

/** Same as RocketMQ's tools; allows for a busy machine. */
const TIMEOUT_MS = 5000;

/** Manages controllers and their replica groups. */
export class ControllerAdmin {
  private addresses: readonly string[];

  /** @param addresses `host:port;host:port`; empty to discover them from the brokers */
  constructor(
    private readonly rpc: AdminRpc,
    addresses: string,
  ) {
    this.addresses = splitAddresses(addresses);
  }

  /**
   * Returns all controller addresses.
   * @throws ClientError NO_LEADER if none is configured or discovered
   */
  async all(): Promise<readonly string[]> {
    const denials: unknown[] = [];
    if (this.addresses.length === 0) this.addresses = await discoverControllers(this.rpc, (one) => denials.push(one));
    if (this.addresses.length === 0) {
      const denial = denials.length === 0 ? '' : `: ${textOf(denials[0])}`;
      throw new ClientError(
        'NO_LEADER',
        `no controller address was given or found in the broker configuration${denial}`,
      );
    }
    return this.addresses;
  }

  /** Fetches one controller's view of its group. Works on followers too. */
  async metadata(address: string, { withDiagnostics }: { withDiagnostics?: true } = {}): Promise<ControllerMetadata> {
    const request = { ...Requests.ControllerGetMetadataInfo.request({ withDiagnostics }), timeoutMs: TIMEOUT_MS };
    return Requests.ControllerGetMetadataInfo.response.header.of(
      await this.rpc.invoke(address, 'the controllers', request),
    );
  }

  /** The digest of one controller's state at an index of the log; undefined if it has none. @internal */
  async stateDigest(address: string, digestIndex: number): Promise<string | undefined> {
    const request = { ...Requests.ControllerGetMetadataInfo.request({ digestIndex }), timeoutMs: TIMEOUT_MS };
    const response = await this.rpc.invoke(address, 'the controllers', request);
    return Requests.ControllerGetMetadataInfo.response.header.of(response).stateDigest;
  }

  /**
   * Returns the active controller's address, from the first controller that reports one.
   * @throws ClientError NO_LEADER; REQUEST_FAILED if none reports one, and one denies the request
   */
  async leader(): Promise<string> {
    const addresses = await this.all();
    const asked = addresses.map(async (address) => {
      const { controllerLeaderAddress, consensusProblem } = await this.metadata(address);
      if (!controllerLeaderAddress) throw new Error(`${address} reports ${consensusProblem ?? 'no leader'}`);
      return controllerLeaderAddress;
    });
    try {
      return await Promise.any(asked);
    } catch (error) {
      const { errors } = error as AggregateError;
      if (errors.some(isNotAdmitted)) throw errors.find(isNotAdmitted);
      const problem = textOf(errors.at(-1));
      throw new ClientError('NO_LEADER', `no controller of ${addresses.join(';')} names a leader: ${problem}`);
    }
  }

  /** Fetches replica groups by broker name. Unknown names are omitted. */
  async groups(brokerNames: readonly string[]): Promise<Map<string, ReplicaGroup>> {
    return (await this.syncStateData(brokerNames, undefined)).groups;
  }

  /**
   * Lists all replica groups, including those without a running broker.
   * @param knownNames the groups to fetch from controllers that cannot list them, such as RocketMQ's
   * @throws ClientError NO_LEADER
   */
  inventory(knownNames: readonly string[] = []): Promise<Inventory> {
    // RocketMQ rejects an empty list.
    return this.syncStateData(knownNames.length > 0 ? knownNames : ['*'], true);
  }

  /** Lists the broker names of a cluster that the controllers or the name servers know. */
  async groupNames(cluster: string): Promise<string[]> {
    const registered = (await clusterInfo(this.rpc)).clusters.get(cluster) ?? [];
    const { clusters } = await this.inventory(registered);
    const recorded = [...(clusters ?? [])].flatMap(([name, its]) => (its === cluster ? [name] : []));
    return [...new Set([...registered, ...recorded])].sort();
  }

  private async syncStateData(brokerNames: readonly string[], allGroups: true | undefined): Promise<Inventory> {
    const { replicasInfoTable, clusterNames, unlisted, foreignStores } = await this.rpc.json(
      await this.leader(),
      `the SyncStateSet of ${brokerNames.join(', ')}`,
      Requests.ControllerGetSyncStateData,
      { allGroups },
      { body: brokerNames, timeoutMs: TIMEOUT_MS },
    );

    const { cluster } = this.rpc;
    // RocketMQ's controllers name no clusters, but they return only the groups that were asked for.
    const isVisible = (its: string | undefined): boolean => !cluster || its === undefined || its === cluster;
    const visible = Object.entries(replicasInfoTable).filter(([name]) => isVisible(clusterNames?.[name]));

    const groups = new Map(
      visible.map(([name, group]) => [
        name,
        {
          masterBrokerId: group.masterBrokerId,
          masterAddress: group.masterAddress,
          masterEpoch: group.masterEpoch,
          syncStateSetEpoch: group.syncStateSetEpoch,
          inSync: group.inSyncReplicas,
          notInSync: group.notInSyncReplicas,
        },
      ]),
    );

    return {
      groups,
      clusters: clusterNames && new Map(Object.entries(clusterNames).filter(([, its]) => isVisible(its))),
      // A replica with a wrong cluster name belongs to the cluster of its group.
      unlisted: unlisted?.filter(({ clusterName, brokerName }) => isVisible(clusterName) || groups.has(brokerName)),
      foreignStores,
    };
  }

  /** Controllers find a group by its name alone, in any of their clusters. @throws ClientError NOT_FOUND */
  private async checkIsVisible(brokerName: string): Promise<void> {
    const { cluster } = this.rpc;
    if (!cluster) return;
    const { clusters } = await this.inventory([brokerName]);
    if (clusters?.has(brokerName) || (await clusterInfo(this.rpc)).brokers.has(brokerName)) return;
    throw new ClientError('NOT_FOUND', `the cluster ${cluster} has no replica group ${brokerName}`);
  }

  /**
   * Makes the given replica master (a planned switchover).
   * @param unclean accept the loss of acknowledged messages: allows electing a replica that lacks some, or replacing a
   * live RocketMQ master, which cannot transfer its role. RocketMQ controllers ignore this flag
   * @param options `allowMissingFiles` accepts only that the replica lacks old files with pending or unread messages
   * @throws ClientError REQUEST_FAILED with CONTROLLER_ELECT_MASTER_FAILED if the master is unchanged; the message
   * gives the reason and the remedy
   */
  async elect(
    clusterName: string,
    brokerName: string,
    brokerId: number,
    unclean = false,
    { allowMissingFiles = false } = {},
  ): Promise<void> {
    await this.checkIsVisible(brokerName);
    const request = Requests.ControllerElectMaster.request({
      clusterName,
      brokerName,
      brokerId,
      designateElect: true,
      ...(unclean ? { unclean } : {}),
      ...(allowMissingFiles ? { allowMissingFiles } : {}),
    });
    await this.rpc.invoke(await this.leader(), `electing ${brokerId} in ${brokerName}`, request);
  }

  /**
   * Lists up to `count` elections and as many SyncStateSet changes. Like preview, peer changes and `saveState`, this
   * needs BatonMQ controllers.
   */
  async history(brokerName?: string, clusterName?: string, count = 100): Promise<History> {
    const header = { clusterName: this.rpc.cluster || clusterName, brokerName, count };
    const { elections, syncStateChanges } = await this.rpc.json(
      await this.leader(),
      'the elections',
      Requests.ControllerGetElections,
      header,
      { timeoutMs: 10_000 },
    );
    return { elections: elections.map((one) => ({ ...one, loss: lossOf(one) })), syncStateChanges };
  }

  /** Lists the candidates of an election without holding it. */
  async previewElection(brokerName: string): Promise<ElectionPreview> {
    await this.checkIsVisible(brokerName);
    const header = { brokerName };
    return this.rpc.json(
      await this.leader(),
      `an election in ${brokerName}`,
      Requests.ControllerPreviewElection,
      header,
      { timeoutMs: 10_000 },
    );
  }

  /** Resolves when the controller is a learner; it votes as soon as it has caught up. */
  async addPeer(id: string, address: string): Promise<void> {
    const header = { id, address };
    await this.rpc.json(await this.leader(), `adding the controller ${id}`, Requests.ControllerAddPeer, header, {
      timeoutMs: 10_000,
    });
  }

  /** Removes a controller from the Raft group, by `controllerDLegerSelfId`. */
  async removePeer(id: string): Promise<void> {
    const header = { id };
    await this.rpc.json(await this.leader(), `removing the controller ${id}`, Requests.ControllerRemovePeer, header, {
      timeoutMs: 10_000,
    });
  }

  /** Exports the controllers' state as JSON text for `restoreState`. */
  async saveState(): Promise<string> {
    const request = { ...Requests.ControllerSaveState.request({}), timeoutMs: 10_000 };
    return (await this.rpc.invoke(await this.leader(), 'the state', request)).body?.toString('utf8') ?? '';
  }

  /**
   * Restores a saved state. Also works with RocketMQ controllers, without restarting the brokers.
   * @param overwrite also replace existing groups
   * @returns the number of restored groups
   */
  async restoreState(state: string, overwrite: boolean): Promise<number> {
    const request = {
      ...Requests.ControllerRestoreState.request({ overwrite }, Buffer.from(state)),
      timeoutMs: 10_000,
    };
    const leader = await this.leader();
    try {
      const response = await this.rpc.invoke(leader, 'restoring the state', request);
      return Requests.ControllerRestoreState.response.header.of(response).restored;
    } catch (error) {
      if (responseCodeOf(error) !== ResponseCode.REQUEST_CODE_NOT_SUPPORTED) throw error;
    }
    const groups = (names: readonly string[]): Promise<Map<string, ReplicaGroup>> => this.groups(names);
    const release = this.rpc.session.host.keepAlive?.();
    return new RocketMqControllers({ rpc: this.rpc, leader, groups }).restore(state, overwrite).finally(release);
  }

  /**
   * Removes replicas from the controller's metadata.
   * @param ids empty for the whole group
   * @param includeAlive allow removing live replicas
   */
  async clean(
    clusterName: string | undefined,
    brokerName: string,
    ids: readonly number[],
    includeAlive: boolean,
  ): Promise<void> {
    await this.checkIsVisible(brokerName);
    const request = Requests.CleanBrokerData.request({
      clusterName,
      brokerName,
      brokerControllerIdsToClean: ids.length === 0 ? undefined : ids.join(';'),
      isCleanLivingBroker: includeAlive,
      invokeTime: this.rpc.session.host.clock.wallMs(),
    });
    await this.rpc.invoke(await this.leader(), `cleaning ${brokerName}`, request);
  }

  /** Returns one controller's configuration, by key. */
  async config(address: string): Promise<ReadonlyMap<string, string>> {
    const type = Requests.GetControllerConfig;
    return type.response.body.of(await this.rpc.invoke(address, 'the configuration', type.request({})));
  }

  /** @returns the server's remark, for example that the key needs a restart */
  async updateConfig(address: string, key: string, value: string): Promise<string | undefined> {
    const request = Requests.UpdateControllerConfig.request({}, `${key}=${value}\n`);
    return (await this.rpc.invoke(address, `changing ${key}`, request)).remark || undefined;
  }
}
