import { capabilities, type Broker } from '@batonmq/broker';
import { ROCKETMQ_NOT_CAUGHT_UP_MS } from '@batonmq/config';
import { BROKER_NAME, SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { History } from '../history';
import { Disruptions } from '../model/disruptions';
import { guaranteeOf, mayContinueCutOff } from '../model/guarantees';
import { Losses } from '../model/losses';
import { WrittenRecords } from '../model/written-records';
import type { Workload } from '../workloads/workload';
import { inspecting, useColdStores } from './cold-store';
import { ErrorLogs, awaitsFailedMember } from './error-logs';
import type { ScenarioPlan } from './scenario-plan';
import { CLUSTER_USER, RETENTION_HOURS, SECOND_GROUP, type Setting } from './settings';
import {
  LATE_SLAVE_RETURNS_MS,
  OVERDUE_SLAVE_LEAVES_MS,
  recoveryLimitMs,
  type Timeouts,
  MAX_BACKOFF_MS,
} from './time-limits';

const POLL_MS = 50;

const BROKER_PROPERTIES = {
  // Auto-creation would hide a lost topic or group.
  autoCreateTopicEnable: 'false',
  autoCreateSubscriptionGroup: 'false',
  messageDelayLevel: Array.from({ length: 18 }, (_, index) => `${index + 1}s`).join(' '),
  // The hour of the day depends on the time zone; the scenario triggers deletion itself.
  deleteWhen: '',
  reviveQueueNum: '2',
  maxIndexNum: '1024',
};
const ACL_PROPERTIES = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: JSON.stringify(CLUSTER_USER),
};

/** The cluster of one run, and the records that all workloads share. */
export class Environment {
  readonly cluster: SimulatedCluster;
  /** The replicas of each replica group, by broker name. */
  readonly groups = new Map<string, readonly SimulatedNode<Broker>[]>();
  readonly clientMachines: string[] = [];
  readonly history = new History();
  readonly disruptions = new Disruptions(() => this.cluster.world.now());
  readonly losses = new Losses(this.disruptions, (read) => inspecting(this.cluster, read));
  /** One for each of `groups`. */
  readonly logs: WrittenRecords[];
  readonly violations = new Set<string>();
  readonly errorLogs = new ErrorLogs(this.disruptions, () => this.cluster.world.now());
  /** Messages sent before this virtual time may have expired. */
  expiredUntilMs = -1;
  /** For how long the workloads leave work pending that may keep the log from expiring. */
  pendingForMs = 0;
  private brokerConfig: Broker['core']['config'] | undefined;
  private hasDefaultAcks = false;
  private controllerTimeouts = { scanNotActiveBrokerInterval: 0, jRaftElectionTimeoutMs: 0 };
  /** Clients are silent and no fault is in effect, so checks need not poll as often. */
  isPaused = false;
  /** Days pass, and `fileReservedTime` is unset. */
  readonly keepsDefaultRetention: boolean;

  constructor(
    readonly plan: ScenarioPlan,
    workloads: readonly Workload[],
  ) {
    this.keepsDefaultRetention = this.has('days') && workloads.some((one) => one.keepsDefaultRetention);
    this.cluster = new SimulatedCluster({
      traceLevel: 'none',
      ...plan.cluster,
      network: { maxBackoffMs: MAX_BACKOFF_MS, ...plan.cluster.network },
      capabilities: [
        ...(plan.cluster.capabilities ?? capabilities),
        ...workloads.flatMap(({ extraCapabilities }) => extraCapabilities?.(() => this.cluster.world) ?? []),
      ],
      pace: this.has('default-timeouts') ? 'default' : 'quick',
      brokerProperties: {
        ...BROKER_PROPERTIES,
        ...(this.has('acl') && ACL_PROPERTIES),
        ...(this.has('no-key-index') && { messageIndexEnable: 'false' }),
        ...(this.has('retention') && { fileReservedTime: String(RETENTION_HOURS), deleteFileBatchMax: '1000' }),
        ...Object.fromEntries(workloads.flatMap(({ brokerProperties = {} }) => Object.entries(brokerProperties))),
        ...plan.cluster.brokerProperties,
        ...(this.keepsDefaultRetention && { fileReservedTime: undefined }),
      },
      onErrorLog: (line) => {
        if (Number(this.brokerConfig?.inSyncReplicas) > 1 && awaitsFailedMember(line, this.disruptions)) return;
        if (!this.errorLogs.isExpected(line)) this.fail(`error log: ${line}`);
      },
    });
    // A controller may still listen only to the connection of the broker's former process ("Silent connections").
    this.errorLogs.expect(/role change failed; retrying .* could not be accepted/, (node) =>
      this.disruptions.lostPowerWithin(this.timeouts.controllerHeartBeatTimeoutMills, node),
    );
    this.groups.set(BROKER_NAME, this.cluster.brokers);
    if (this.has('two-groups')) this.groups.set(SECOND_GROUP, this.cluster.addReplicaGroup(SECOND_GROUP, 2));
    if (this.has('cold-store')) useColdStores(this.cluster, plan.cluster.seed, (violation) => this.fail(violation));
    this.cluster.brokers[0]?.onCreated(({ core }) => {
      this.brokerConfig = core.config;
      this.hasDefaultAcks = core.ackSettings.isDefault;
    });
    this.cluster.controllers[0]?.onCreated((controller) => {
      const { configuration } = controller as unknown as { configuration: { current: Timeouts } };
      const { scanNotActiveBrokerInterval, jRaftElectionTimeoutMs } = configuration.current;
      this.controllerTimeouts = { scanNotActiveBrokerInterval, jRaftElectionTimeoutMs };
    });
    this.logs = [...this.groups].map(
      ([name, replicas]) =>
        new WrittenRecords(
          name,
          replicas,
          () => this.cluster.world.now(),
          (read) => inspecting(this.cluster, read),
        ),
    );
  }

  /** Known once the nodes have started. Those of controllers are 0 in a classic group. */
  get timeouts(): Timeouts {
    const config = this.brokerConfig as Broker['core']['config'];
    const unsetMs =
      this.hasDefaultAcks && config.minInSyncReplicas <= 1 ? OVERDUE_SLAVE_LEAVES_MS : ROCKETMQ_NOT_CAUGHT_UP_MS;
    return {
      ...config,
      ...this.controllerTimeouts,
      haMaxTimeSlaveNotCatchup: config.haMaxTimeSlaveNotCatchup ?? unsetMs,
    };
  }

  /**
   * From now on, what the table of guarantees names for the brokers' settings may be lost. What exists so far may not.
   */
  async allowLosses(): Promise<void> {
    if (this.has('classic')) return;
    const brokers = [...this.groups.values()].flat().map(({ service }) => service as Broker);
    if (this.has('power-loss-of-set') || this.has('site-restart') || this.has('unclean-elections')) {
      await Promise.all(brokers.map(({ store }) => store.log.sync()));
    }
    const { config } = (brokers[0] as Broker).core;
    this.losses.allow(guaranteeOf(config), this.logs, mayContinueCutOff(config, this.cluster.controllers.length));
  }

  /** Reports every change of master to `disruptions` from now on. */
  watchMasters(): void {
    for (const name of this.groups.keys()) {
      let last: { service?: Broker; epoch?: number } = {};
      let isListed = true;
      const poll = (): void => {
        const masters = this.masters(name);
        const service = masters[0]?.service;
        const epoch = service?.role.epoch;
        if (masters.length !== 1 || service !== last.service || epoch !== last.epoch) this.disruptions.masterChanged();
        // Until a classic slave has found its master again, it answers with its own, older consumer offsets.
        else if (this.has('classic') && !this.isHealthy()) this.disruptions.masterChanged();
        if (service !== last.service && last.epoch !== undefined) isListed = false;
        isListed ||= this.isListed(name, masters[0]?.address);
        if (!isListed) this.disruptions.masterUnlisted();
        last = { service, epoch };
      };
      this.disruptions.beforeEachCheck.push(poll);
      void (async () => {
        for (;;) {
          await this.sleep(this.isPaused ? 1000 : POLL_MS).then(poll);
          this.losses.update();
          inspecting(this.cluster, () => this.logs.forEach((log) => log.pollSyncs()));
        }
      })();
    }
  }

  has(setting: Setting): boolean {
    return this.plan.settings.includes(setting);
  }

  fail(violation: string): void {
    if (!this.violations.has(violation)) this.cluster.world.note(`VIOLATION ${violation}`);
    this.violations.add(violation);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.cluster.world.after(ms, resolve));
  }

  /**
   * @param extraMs extends the limit, which follows from the configured timeouts
   * @throws Error unless the condition becomes true in time
   */
  async until(what: string, condition: () => boolean, extraMs = 0): Promise<void> {
    const limitMs = recoveryLimitMs(this.timeouts) + extraMs;
    for (let waitedMs = 0; !condition(); waitedMs += POLL_MS) {
      if (waitedMs > limitMs) throw new Error(`not within ${limitMs} ms: ${what}`);
      await this.sleep(POLL_MS);
    }
  }

  /** No change waits for a learner, so one that still copies an old log knows neither the new users nor the topics. */
  untilLearnersHaveCopied(): Promise<void> {
    const { master, learners } = this.cluster;
    const endOf = (node: SimulatedNode<Broker> | undefined): number => node?.service?.store.log.maxOffset() ?? 0;
    const end = endOf(master);
    return this.until('the learners have copied the log', () => learners.every((node) => endOf(node) >= end));
  }

  /** Waits until `isHealthy`, and until `haveFaultsEnded`, which is called at each poll. */
  untilHealthy(what: string, haveFaultsEnded = (): boolean => true): Promise<void> {
    const { disruptions, brokerConfig } = this;
    const isSlow = disruptions.isInEffect('slow-link') || disruptions.isInEffect('slow-disk');
    const lateMs = isSlow && brokerConfig?.allAckInSyncStateSet ? LATE_SLAVE_RETURNS_MS : 0;
    // A classic slave learns where its master is when it registers with a name server.
    const registrationMs = this.has('classic') ? this.timeouts.registerNameServerPeriod : 0;
    // A start makes all its blocking syncs within one event, so each takes as long as the disk needed at that moment.
    const blockedMs = Math.ceil(Math.max(...this.cluster.nodes.map(({ machine }) => machine.blockedMs)));
    const extraMs = lateMs + registrationMs + blockedMs + this.catchUpMs();
    return this.until(what, () => haveFaultsEnded() && this.isHealthy(), extraMs);
  }

  /** With flow control, a slave that sends do not need copies what it lacks at the configured rate. */
  private catchUpMs(): number {
    const { brokerConfig } = this;
    if (brokerConfig?.haFlowControlEnable !== true) return 0;
    const lacking = [...this.groups.values()].map((replicas) => {
      const ends = replicas.flatMap(({ service }) => service?.store.log.maxOffset() ?? []);
      return ends.length === 0 ? 0 : Math.max(...ends) - Math.min(...ends);
    });
    return Math.ceil((1000 * Math.max(0, ...lacking)) / brokerConfig.maxHaTransferByteInSecond);
  }

  /** The replicas that consider themselves master; a deposed one may be among them. */
  masters(brokerName: string): SimulatedNode<Broker>[] {
    return this.groups.get(brokerName)?.filter(({ service }) => service?.role.isMaster) ?? [];
  }

  /** Whether a name server runs, and all that run name this master. */
  private isListed(brokerName: string, master: string | undefined): boolean {
    const named = this.cluster.nameServers.flatMap(({ service }) =>
      service === undefined ? [] : [service.groups().find((group) => group.brokerName === brokerName)?.masterAddress],
    );
    return master !== undefined && named.length > 0 && named.every((address) => address === master);
  }

  /** Every replica group has one master and all its replicas in sync. */
  isHealthy(): boolean {
    return (
      this.cluster.isComplete() &&
      [...this.groups].every(([name, replicas]) => {
        const [master, ...deposed] = this.masters(name);
        if (this.has('classic')) {
          return replicas.every((node) => node === master || node.service?.core.group.state().transferring);
        }
        const { syncStateSet, masterEpoch, controllerLeader } = master?.service?.replication?.state() ?? {};
        const follows = ({ service }: SimulatedNode<Broker>): boolean =>
          service?.replication?.state().masterEpoch === masterEpoch;
        const members = replicas.filter((node) => node === master || !this.cluster.learners.includes(node));
        // A controller that the master has not reached again may still replace it.
        if (controllerLeader === undefined) return false;
        return deposed.length === 0 && syncStateSet?.length === members.length && replicas.every(follows);
      })
    );
  }
}
