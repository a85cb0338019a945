import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';
import type { ReplicaGroup } from './controller-admin';

/** The fields of a saved replica group that a restore needs. */
interface SavedGroup {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly highestBrokerId: number;
  readonly replicas: readonly { readonly brokerId: number; readonly address: string }[];
  readonly syncStateSetEpoch: number;
}

interface CurrentMaster {
  readonly brokerId: number;
  /** Brokers accept a role assignment only with a higher epoch. */
  readonly epoch: number;
}

export interface RocketMqDeps {
  readonly rpc: AdminRpc;
  /** Address of the active controller. */
  readonly leader: string;
  readonly groups: (brokerNames: readonly string[]) => Promise<Map<string, ReplicaGroup>>;
}

/** Brokers rediscover controllers every three seconds. */
const WAIT_TIMEOUT_MS = 30_000;
const POLL_MS = 200;
const HEARTBEAT_MS = 10_000;
const TIMEOUT_MS = 8000;
/** Allowance for SyncStateSet changes between saving the state and stopping the old controllers. */
const EPOCH_MARGIN = 100;
const NO_MASTER = -1;
const DUMMY_ADDRESS = '127.0.0.1:1';

const isRejected = (error: unknown): boolean => {
  if (responseCodeOf(error) === ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA) return false;
  throw error;
};

/**
 * Restores replica groups into RocketMQ controllers, which have no restore request and reject unknown brokers. Each
 * group is recreated with standard requests: apply for all ids, elect the current master, and raise both epochs above
 * those of the brokers, which ignore lower ones. The master keeps serving throughout.
 */
export class RocketMqControllers {
  constructor(private readonly deps: RocketMqDeps) {}

  /**
   * @returns the number of restored groups
   * @throws ClientError REQUEST_FAILED, BAD_OPTION, NOT_FOUND, TIMEOUT; safe to retry with `overwrite`
   */
  async restore(state: string, overwrite: boolean): Promise<number> {
    const saved = readGroups(state);
    const known = await this.deps.groups(saved.map(({ brokerName }) => brokerName));
    const wanted = saved.filter(({ brokerName }) => overwrite || !known.has(brokerName));
    for (const group of wanted) {
      const master = await this.findMaster(group);
      if (known.has(group.brokerName)) await this.clean(group, undefined);
      await this.found(group, master);
    }
    return wanted.length;
  }

  private async found(group: SavedGroup, master: CurrentMaster): Promise<void> {
    const { clusterName, brokerName, replicas, highestBrokerId } = group;
    await this.apply(group, 1);
    // Elect immediately: the first broker named becomes master, and a broker could nominate itself.
    await this.elect(group, master.brokerId, false);

    // An unused id. Adding it to the SyncStateSet and removing it again raises the epoch.
    const dummyBrokerId = highestBrokerId + 1;
    for (let id = 2; id <= dummyBrokerId; id++) await this.apply(group, id);
    for (const { brokerId, address: brokerAddress } of replicas) {
      const header = Requests.ControllerRegisterBroker.header.encode({
        clusterName,
        brokerName,
        brokerId,
        brokerAddress,
      });
      await this.invoke('registering a broker', RequestCode.CONTROLLER_REGISTER_BROKER, header);
    }

    await this.until(`the controllers receive a heartbeat from ${brokerName}`, async () => {
      const { inSync = [] } = (await this.deps.groups([brokerName])).get(brokerName) ?? {};
      return inSync.some(({ brokerId, alive }) => brokerId === master.brokerId && alive);
    });

    const reached = await this.raiseSetEpoch(group, master, dummyBrokerId);
    // Each election without a winner raises the epoch. At least one is needed, or the master would only be confirmed.
    for (let epoch = reached; epoch < Math.max(master.epoch, reached + 1); epoch++) {
      await this.elect(group, NO_MASTER, true);
    }
    await this.elect(group, master.brokerId, true);

    const ids = Array.from({ length: dummyBrokerId }, (_, at) => at + 1);
    const empty = ids.filter((id) => !replicas.some(({ brokerId }) => brokerId === id));
    await this.until('the dummy broker is removed', () => this.clean(group, empty).then(() => true, isRejected));
  }

  /** Finds the current master and its epoch, which is the stateVersion of its topic table. */
  private async findMaster({ brokerName, replicas }: SavedGroup): Promise<CurrentMaster> {
    const { rpc } = this.deps;
    const found = replicas.map(async ({ brokerId, address }): Promise<CurrentMaster | undefined> => {
      try {
        const epochCache = await rpc.json(
          address,
          'its epochs',
          Requests.GetBrokerEpochCache,
          {},
          { timeoutMs: TIMEOUT_MS },
        );
        if (Number(epochCache.brokerId) !== 0 || epochCache.brokerName !== brokerName) return undefined;
        const topics = await rpc.json(address, 'its topics', Requests.GetAllTopicConfig, {});
        return { brokerId, epoch: Number(topics.dataVersion?.stateVersion ?? 0) };
      } catch {
        return undefined;
      }
    });
    const [master] = (await Promise.all(found)).filter((one) => one !== undefined).sort((a, b) => b.epoch - a.epoch);
    if (master !== undefined) return master;
    throw new ClientError('NOT_FOUND', `no broker of ${brokerName} serves as master`, {
      hint: 'let the old controllers elect a master first: RocketMQ elects the first applicant, even if it lacks data',
    });
  }

  private async until(what: string, holds: () => Promise<boolean>): Promise<void> {
    const { clock, timers } = this.deps.rpc.session.host;
    const endMs = clock.monotonicMs() + WAIT_TIMEOUT_MS;
    while (!(await holds())) {
      if (clock.monotonicMs() > endMs) {
        throw new ClientError('TIMEOUT', `not within ${WAIT_TIMEOUT_MS} ms: ${what}`, {
          hint: 'are these controllers in the controllerAddr of the brokers?',
        });
      }
      await sleep(timers, POLL_MS);
    }
  }

  /**
   * Raises the SyncStateSet epoch, because a RocketMQ broker that has been master accepts only a higher one. Brokers
   * ignore these changes while the controller's master epoch is below theirs.
   * @returns the controller's master epoch
   */
  private async raiseSetEpoch(group: SavedGroup, master: CurrentMaster, dummyBrokerId: number): Promise<number> {
    const { brokerName, clusterName, syncStateSetEpoch } = group;
    const { host } = this.deps.rpc.session;
    const dummyClient = new RemotingClient(host);
    let stopBeating = (): void => {};
    try {
      const request = Requests.BrokerHeartbeat.request({
        clusterName,
        brokerName,
        brokerAddr: DUMMY_ADDRESS,
        brokerId: dummyBrokerId,
        heartbeatTimeoutMills: 3_600_000,
        epoch: -1,
        maxOffset: -1,
        confirmOffset: -1,
      });
      const beat = () => dummyClient.invoke(this.deps.leader, request, TIMEOUT_MS);
      await beat();
      // The dummy broker is alive while its connection is open, and idle connections are closed after two minutes.
      stopBeating = host.timers.every(HEARTBEAT_MS, () => void beat().catch(() => {}));
      for (;;) {
        const now = (await this.deps.groups([brokerName])).get(brokerName) as ReplicaGroup;
        const wanted = syncStateSetEpoch + (now.masterEpoch < master.epoch ? EPOCH_MARGIN : 0);
        if (now.masterBrokerId !== master.brokerId) await this.elect(group, master.brokerId, true);
        else if (now.syncStateSetEpoch >= wanted) return now.masterEpoch;
        else await this.alter(brokerName, now, dummyBrokerId, wanted);
      }
    } finally {
      stopBeating();
      await dummyClient.stop();
    }
  }

  /** Alternately adds and removes the dummy broker; each change raises the epoch by one. */
  private async alter(brokerName: string, now: ReplicaGroup, dummyBrokerId: number, wanted: number): Promise<void> {
    const { masterEpoch, syncStateSetEpoch: first } = now;
    const masterBrokerId = now.masterBrokerId as number;
    const header = Requests.ControllerAlterSyncStateSet.header.encode({ brokerName, masterBrokerId, masterEpoch });
    let isAlone = now.inSync.length === 1;
    for (let epoch = first; epoch < wanted; epoch++, isAlone = !isAlone) {
      const syncStateSet = isAlone ? [masterBrokerId, dummyBrokerId] : [masterBrokerId];
      const body = Requests.ControllerAlterSyncStateSet.body.encode({ syncStateSet, syncStateSetEpoch: epoch });
      await this.invoke('raising the epoch', RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET, header, body);
    }
  }

  private async apply({ clusterName, brokerName, replicas }: SavedGroup, appliedBrokerId: number): Promise<void> {
    const address = replicas.find(({ brokerId }) => brokerId === appliedBrokerId)?.address ?? DUMMY_ADDRESS;
    const registerCheckCode = `${address};${this.deps.rpc.session.host.clock.wallMs()}`;
    const header = Requests.ControllerApplyBrokerId.header.encode({
      clusterName,
      brokerName,
      appliedBrokerId,
      registerCheckCode,
    });
    await this.invoke(`applying for id ${appliedBrokerId}`, RequestCode.CONTROLLER_APPLY_BROKER_ID, header);
  }

  /** @param brokerId -1 starts a new epoch without a master */
  private async elect(
    { clusterName, brokerName }: SavedGroup,
    brokerId: number,
    designateElect: boolean,
  ): Promise<void> {
    const header = Requests.ControllerElectMaster.header.encode({ clusterName, brokerName, brokerId, designateElect });
    try {
      await this.invoke(`electing ${brokerId} in ${brokerName}`, RequestCode.CONTROLLER_ELECT_MASTER, header);
    } catch (error) {
      if (brokerId !== NO_MASTER || responseCodeOf(error) !== ResponseCode.CONTROLLER_MASTER_NOT_AVAILABLE) throw error;
    }
  }

  /** @param ids dead brokers to remove; undefined removes the whole group, including live brokers */
  private async clean({ clusterName, brokerName }: SavedGroup, ids: readonly number[] | undefined): Promise<void> {
    const header = Requests.CleanBrokerData.header.encode({
      clusterName,
      brokerName,
      isCleanLivingBroker: ids === undefined,
      brokerControllerIdsToClean: ids?.join(';'),
    });
    await this.invoke(`cleaning ${brokerName}`, RequestCode.CLEAN_BROKER_DATA, header);
  }

  private async invoke(what: string, code: number, header: ExtFields, body?: Buffer): Promise<void> {
    const invokeTime = String(this.deps.rpc.session.host.clock.wallMs());
    const request = { code, header: { ...header, invokeTime }, timeoutMs: TIMEOUT_MS };
    await this.deps.rpc.invoke(this.deps.leader, what, body === undefined ? request : { ...request, body });
  }
}

/** @throws ClientError BAD_OPTION */
function readGroups(state: string): SavedGroup[] {
  let groups: unknown;
  try {
    ({ groups } = JSON.parse(state) as { groups?: unknown });
  } catch (cause) {
    throw new ClientError('BAD_OPTION', 'the saved state is not JSON', { cause });
  }
  if (Array.isArray(groups)) return groups as SavedGroup[];
  throw new ClientError('BAD_OPTION', 'the saved state has no "groups"', {
    hint: 'mqadmin saveControllerState writes one',
  });
}
