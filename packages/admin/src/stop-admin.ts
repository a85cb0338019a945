import { ClientError } from '@batonmq/cluster-client';
import { codeOf, textOf } from '@batonmq/host';
import { Requests, controllerMembers } from '@batonmq/protocol';
import { AccessAdmin } from './access';
import { BrokerAdmin } from './brokers';
import type { AdminRpc } from './admin-rpc';
import { compareControllers, type StateComparison } from './compare-controllers';
import { ControllerAdmin, type ControllerMetadata, type ReplicaGroup } from './controller-admin';
import { discoverAddresses } from './address-discovery';
import { isDenied, unlessUnsupported } from './errors';
import { missingFileRisks } from './missing-files';
import {
  classicRisks,
  quorumRisks,
  replicaRisks,
  routeRisks,
  stateRisks,
  uncheckedRisk,
  type StopOptions,
  type StopRisk,
} from './stop-risks';
import { usesUsers } from './user-tables/compare-replica-users';
import { userRisks } from './user-tables/user-risks';

type Keys = ReadonlyMap<string, string>;

/** The address that a caller has given may differ from this one. */
const registeredAddress = (keys: Keys): string => `${keys.get('brokerIP1') ?? ''}:${keys.get('listenPort') ?? ''}`;

/** A node that denies the request is running, so it must not be counted as down. */
function falseUnlessDenied(error: unknown): false {
  if (isDenied(error)) throw error;
  return false;
}

/** A controller that has just been restarted counts only once it has caught up, so that its state has been compared. */
function canTakeOver(
  address: string,
  metadata: ControllerMetadata | undefined,
  comparison: StateComparison | undefined,
): boolean {
  if (metadata === undefined || metadata.consensusProblem !== undefined) return false;
  if (metadata.appliedIndex === undefined || comparison?.hasLeader !== true) return true;
  return comparison.agreeing.includes(address) || comparison.differing.includes(address);
}

/** Collects the cluster state needed to decide whether a node is safe to stop. */
export class StopAdmin {
  private readonly brokers: BrokerAdmin;

  /** @param controllers used if the broker has no controllerAddr */
  constructor(
    private readonly rpc: AdminRpc,
    private readonly controllers: ControllerAdmin,
  ) {
    this.brokers = new BrokerAdmin(rpc);
  }

  /**
   * @param address of a broker, a controller or a name server, `host:port`
   * @returns the risks of stopping it now; empty if it is safe
   * @throws ClientError, RemotingError if a node needed for the check is unreachable
   */
  async risks(address: string, options: StopOptions = {}): Promise<StopRisk[]> {
    let broker: Keys | undefined;
    try {
      broker = await unlessUnsupported(this.brokers.config(address));
    } catch (error) {
      // A name server of RocketMQ 4 does not respond to a request that it does not know.
      if (codeOf(error) === 'REQUEST_TIMEOUT' && (await this.groupsIfRunning(address))) {
        return this.ofNameServer(address);
      }
      throw error;
    }
    if (broker !== undefined) return this.ofBroker(address, broker, options);
    const metadata = await unlessUnsupported(this.controllers.metadata(address));
    return metadata !== undefined ? this.ofController(address) : this.ofNameServer(address);
  }

  private async ofBroker(asked: string, keys: Keys, { allowMissingFiles }: StopOptions): Promise<StopRisk[]> {
    const name = keys.get('brokerName') ?? asked;
    if (keys.get('enableControllerMode') !== 'true') {
      return [...(await this.ofClassicBroker(name, asked, keys)), ...(await this.ofClassicUsers(name, asked, keys))];
    }
    const named = keys.get('controllerAddr') ?? '';
    const controllers = named === '' ? this.controllers : new ControllerAdmin(this.rpc, named);
    let group: ReplicaGroup | undefined;
    try {
      group = (await controllers.groups([name])).get(name);
    } catch (error) {
      if (codeOf(error) !== 'NO_LEADER') throw error;
      return [{ kind: 'quorum', text: `${name} could not fail over: ${textOf(error)}` }];
    }
    if (group === undefined) throw new ClientError('NOT_FOUND', `the controllers do not know ${name}`);
    const rule = {
      allAckInSyncStateSet: keys.get('allAckInSyncStateSet') === 'true',
      inSyncReplicas: Number(keys.get('inSyncReplicas') ?? 1),
      minInSyncReplicas: Number(keys.get('minInSyncReplicas') ?? 1),
    };
    const risks = replicaRisks(name, registeredAddress(keys), group, rule);
    if (group.masterAddress === undefined) return risks;

    const members = group.inSync.filter(({ alive }) => alive).map(({ brokerAddress }) => brokerAddress);
    const own = registeredAddress(keys);
    // Outside the SyncStateSet, a replica does not know which of its old messages have been delivered since.
    if (members.includes(own) && !allowMissingFiles) {
      const others = members.filter((address) => address !== own);
      const stopped = { address: asked, isMaster: own === group.masterAddress };
      risks.push(...(await missingFileRisks(this.brokers, stopped, others)));
    }
    if (usesUsers(keys)) risks.push(...(await this.ofUsers(asked, keys, group.masterAddress, members)));
    return risks;
  }

  private async ofClassicUsers(name: string, asked: string, keys: Keys): Promise<StopRisk[]> {
    if (!usesUsers(keys)) return [];
    const members = await this.brokers.find({ brokerName: name });
    const master = members.find(({ brokerId }) => brokerId === 0)?.address;
    const addresses = members.map(({ address }) => address);
    return master === undefined ? [] : this.ofUsers(asked, keys, master, addresses);
  }

  private ofUsers(asked: string, keys: Keys, master: string, members: readonly string[]): Promise<StopRisk[]> {
    const own = registeredAddress(keys);
    return userRisks({ brokers: this.brokers, access: new AccessAdmin(this.rpc) }, asked, {
      name: keys.get('brokerName') ?? asked,
      master: master === own ? undefined : master,
      slaves: members.filter((address) => address !== own && address !== master),
    });
  }

  private async ofClassicBroker(name: string, asked: string, keys: Keys): Promise<StopRisk[]> {
    const role = keys.get('brokerRole') ?? '';
    if (role !== 'SLAVE') return classicRisks(name, role, 0, 1);
    if (keys.get('enableDLegerCommitLog') === 'true') return [uncheckedRisk(`the DLedger quorum of ${name}`)];
    const own = await unlessUnsupported(this.brokers.haStatus(asked));
    const master = (await this.brokers.find({ brokerName: name })).find(({ brokerId }) => brokerId === 0)?.address;
    if (master === undefined || (own !== undefined && own.haClientRuntimeInfo === undefined)) return [];

    const [status, its] = await Promise.all([
      unlessUnsupported(this.brokers.haStatus(master)),
      this.brokers.config(master),
    ]);
    if (its.get('brokerRole') !== 'SYNC_MASTER') return [];
    // A SYNC_MASTER of RocketMQ 4 always waits for one slave, and does not report which ones are connected.
    if (status === undefined) return [uncheckedRisk(`whether the SYNC_MASTER of ${name} has another connected slave`)];
    return classicRisks(name, role, status.haConnectionInfo?.length ?? 0, Number(its.get('inSyncReplicas') ?? 1));
  }

  private async ofController(address: string): Promise<StopRisk[]> {
    const [metadata, keys] = await Promise.all([this.controllers.metadata(address), this.controllers.config(address)]);
    const members = controllerMembers(metadata);
    const named = [metadata.selfId, keys.get('controllerDLegerSelfId'), address];
    const self = named.find((name) => members.some(({ id }) => id === name)) ?? '';
    const seen = await Promise.all(
      members.map(async (member) =>
        member.id === self
          ? { ...member, address, metadata }
          : { ...member, metadata: await this.metadataIfRunning(member.address) },
      ),
    );
    const comparison = await compareControllers(this.controllers, this.rpc.session.host.timers, seen);
    const voters = seen
      .filter(({ isLearner }) => !isLearner)
      .map((voter) => ({ id: voter.id, alive: canTakeOver(voter.address, voter.metadata, comparison) }));
    return [...quorumRisks(self, voters, metadata.consensus === 'etcd'), ...stateRisks(address, comparison)];
  }

  private async ofNameServer(address: string): Promise<StopRisk[]> {
    const own = await this.groupsAt(address);
    const listings = await Promise.all((await this.nameServers()).map((one) => this.groupsIfRunning(one)));
    const reachable = listings.filter((one) => one !== false);
    return routeRisks(own, reachable);
  }

  /** Prefers the brokers' list, because the tool may have been given only one name server. */
  private async nameServers(): Promise<readonly string[]> {
    const named = await discoverAddresses(this.rpc, 'namesrvAddr').catch(() => []);
    return named.length > 0 ? named : this.rpc.session.nameServers.all;
  }

  private async metadataIfRunning(controller: string): Promise<ControllerMetadata | undefined> {
    return (await this.controllers.metadata(controller).catch(falseUnlessDenied)) || undefined;
  }

  private groupsIfRunning(nameServer: string): Promise<ReadonlySet<string> | false> {
    return this.groupsAt(nameServer).catch(falseUnlessDenied);
  }

  /** The replica groups whose masters a name server lists. Only a master registers topics. */
  private async groupsAt(nameServer: string): Promise<ReadonlySet<string>> {
    const type = Requests.GetBrokerClusterInfo;
    const response = await this.rpc.invoke(nameServer, 'the brokers', { ...type.request({}), timeoutMs: 1000 });
    const groups = Object.entries(type.response.body.of(response).brokerAddrTable);
    return new Set(groups.filter(([, { brokerAddrs }]) => brokerAddrs[0] !== undefined).map(([name]) => name));
  }
}
