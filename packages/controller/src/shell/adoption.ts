import { errorFields, type Fields, type FixedText, type Host, type Scope } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import { compareLogs } from '../core/compare-logs';
import { MAX_LISTED } from '../core/election-record';
import { planAdoption, type AdoptionPlan, type ReportedState, type UnregisteredBroker } from '../core/plan-adoption';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerLiveness } from './broker-liveness';
import type { BrokerProbe, BrokerTopology, ProbeResult } from './broker-probe';
import type { CommandExecutor } from './command-executor';
import { uncleanElection } from './unclean-election';

export interface AdoptionDeps {
  readonly machine: ControllerStateMachine;
  readonly liveness: BrokerLiveness;
  readonly executor: CommandExecutor;
  readonly probe: BrokerProbe;
  /** Where operators reach this controller. */
  readonly ownAddress: string;
  /** enableAdoptBrokers */
  readonly enabled: () => boolean;
}

export interface PendingRegistration {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly brokerId: number;
  readonly address: string;
}

interface RememberedRegistration extends PendingRegistration {
  readonly sinceMs: number;
  readonly heardMs: number;
  /**
   * Whether `mayAdopt` has held since `sinceMs`. Another group may be founded while this one waits for its replicas.
   */
  readonly isAdoptable: boolean;
}

const ENABLE_HINT = 'enableAdoptBrokers=true adopts brokers whose ids were assigned by other controllers';
/** Rejected brokers retry their registration every few seconds. */
const REMEMBERED_MS = 30_000;
/** Wait for more brokers after a full outage: the first to start may not have the best log. */
const ARRIVAL_MS = 10_000;
/** A new leader has heard from the running brokers after this time: they send a heartbeat or register every second. */
const LISTEN_MS = 1400;
/** Registrations are untrusted input. */
const MAX_REGISTRATIONS = 10_000;
const MAX_ID = 1000;
const CHECK_INTERVAL_MS = 5000;
/**
 * Brokers that are missing from an adoption may still run under their old controllers, which go on assigning epochs and
 * ids. Starting well above those makes such a broker step down when it arrives, and keeps its id unique.
 */
const EPOCH_MARGIN = 1000;
const ID_MARGIN = 20;

/**
 * Adopts brokers whose ids were assigned by other controllers, after a migration from Java or a loss of controller
 * state. RocketMQ rejects them permanently; here the group is rebuilt by probing them.
 */
export class Adoption {
  private readonly registrations = new LRUCache<string, RememberedRegistration>({
    maxSize: MAX_REGISTRATIONS,
    sizeCalculation: () => 1,
  });
  private readonly logged = new Set<string>();
  /** Resolves when this leader has listened for `LISTEN_MS`, or is no longer leader. */
  private listened: Promise<void> = Promise.resolve();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly deps: AdoptionDeps,
  ) {}

  lead(scope: Scope): void {
    this.listened = scope.sleep(LISTEN_MS).catch(() => {});
    scope.timers.every(CHECK_INTERVAL_MS, () => scope.spawn('adopt brokers', () => this.adoptMissedBrokers(scope)));
  }

  /** A broker that hung during adoption does not register again, so it is found by its heartbeats. */
  private async adoptMissedBrokers(scope: Scope): Promise<void> {
    for (const { brokerName, clusterName, replicas, adopted } of this.deps.machine.groups.values()) {
      if (adopted !== true) continue;
      for (const { brokerId, brokerAddr: address, ...heartbeat } of this.deps.liveness.heartbeatsOf(brokerName)) {
        scope.throwIfEnded();
        if (replicas.has(brokerId) || heartbeat.clusterName !== clusterName) continue;
        await this.consider({ clusterName, brokerName, brokerId, address }).catch((error: unknown) => {
          this.host.log.warn({ brokerName, brokerId, ...errorFields(error) }, 'failed to adopt a broker');
        });
      }
    }
  }

  /**
   * Says why a broker without an id must not found a group of this name, if there is a reason. Controllers that have
   * lost their state cannot tell a replaced disk from a new cluster, except by the other brokers of that name.
   */
  async objectionToFounding(brokerName: string): Promise<string | undefined> {
    if (!this.deps.executor.isLeader || this.deps.machine.groups.has(brokerName)) return undefined;
    await this.listened;
    return this.describePending(brokerName);
  }

  /**
   * Describes the running brokers with a log whose group is unknown here, and the remedy; undefined if there are none.
   */
  async describePending(brokerName: string): Promise<string | undefined> {
    const { machine, liveness, probe } = this.deps;
    if (machine.groups.has(brokerName)) return undefined;
    // A broker that is rejected when it starts sends no heartbeats.
    const probed = await Promise.all(
      [...this.fresh(brokerName)].map(async (one) => {
        const { epoch = -1, maxOffset = -1 } = (await probe.inspect(one.address, one.brokerId)) ?? {};
        return { ...one, epoch, maxOffset };
      }),
    );
    const reports = [...liveness.heartbeatsOf(brokerName), ...probed].filter(({ maxOffset }) => maxOffset > 0);
    const logs = [...new Map(reports.map((one) => [one.brokerId, one])).values()].sort((a, b) => compareLogs(b, a));
    const [best] = logs;
    if (best === undefined || machine.groups.has(brokerName)) return undefined;
    const found = logs
      .slice(0, MAX_LISTED)
      .map((one) => `broker ${one.brokerId} (epoch ${one.epoch}, offset ${one.maxOffset})`);
    const remedy = uncleanElection(this.deps.ownAddress, { ...best, brokerName });
    const advice = this.isAllowed(brokerName) ? 'start its other replicas' : ENABLE_HINT;
    return `${brokerName} is not adopted yet, but has logs on ${found.join(', ')}; ${advice}; or, if no other store is left, run ${remedy}`;
  }

  /** Tries to adopt an unknown broker that registers. Resolves whether or not it was adopted. */
  async consider(registration: PendingRegistration): Promise<void> {
    const { brokerName, brokerId } = registration;
    const { executor } = this.deps;
    if (!executor.isLeader || brokerId < 1 || brokerId > MAX_ID || this.knows(registration)) return;
    this.remember(registration);
    if (!this.isAllowed(brokerName)) {
      return this.warnOnce(registration, `a broker is not known here: ${ENABLE_HINT}`, { brokerId });
    }
    await this.adopt(registration);
  }

  /**
   * Adopts a pending group with the master that an operator designated.
   * @returns whether that broker is now the only candidate of a group that was unknown
   */
  async choose(brokerName: string, brokerId: number): Promise<boolean> {
    const registration = [...this.fresh(brokerName)].find((one) => one.brokerId === brokerId);
    if (registration === undefined || this.knows(registration)) return false;
    const isNew = !this.deps.machine.groups.has(brokerName);
    await this.adopt(registration, brokerId);
    return isNew && this.knows(registration);
  }

  private isAllowed(brokerName: string): boolean {
    const { enabled, machine } = this.deps;
    if (enabled() || machine.mayAdopt(brokerName)) return true;
    return !machine.groups.has(brokerName) && [...this.fresh(brokerName)].some(({ isAdoptable }) => isAdoptable);
  }

  private knows({ brokerName, brokerId }: PendingRegistration): boolean {
    return this.deps.machine.groups.get(brokerName)?.replicas.has(brokerId) === true;
  }

  private async adopt(registration: PendingRegistration, chosen?: number): Promise<void> {
    const { clusterName, brokerName } = registration;
    const { machine, executor, liveness, probe } = this.deps;
    const { brokers, reported } = await this.probeAll(registration);

    const isKnown = machine.groups.has(brokerName);
    const plan: AdoptionPlan = isKnown ? { syncStateSet: [] } : planAdoption(brokers, reported, chosen);
    if ('wait' in plan) {
      return this.warnOnce(registration, 'a group is not adopted yet; see mqadmin previewElection', {
        reason: plan.wait,
      });
    }

    const masterBrokerId = 'master' in plan ? plan.master : undefined;
    const master = brokers.find(({ brokerId }) => brokerId === masterBrokerId);
    const servingEpoch = master === undefined ? -1 : await probe.masterEpochOf(master.address);

    const outcome = await executor.decide({
      kind: 'adoptBrokers',
      clusterName,
      brokerName,
      replicas: brokers.map(({ brokerId, address, settings }) => ({
        brokerId,
        address,
        registerCheckCode: '',
        ...settings,
      })),
      masterBrokerId,
      syncStateSet: 'master' in plan ? [plan.master] : plan.syncStateSet,
      masterEpoch: Math.max(servingEpoch, ...brokers.map(({ epoch }) => epoch)) + EPOCH_MARGIN,
      syncStateSetEpoch: 0,
      highestBrokerId: Math.max(chosen ?? 0, ...brokers.map(({ brokerId }) => brokerId)) + ID_MARGIN,
      live: liveness.view(brokerName),
    });
    this.host.log.warn({ clusterName, brokerName, brokers, plan, code: outcome.code }, 'brokers adopted');
  }

  /** Probes every known broker of the group, and their name servers. */
  private async probeAll({ clusterName, brokerName, brokerId, address }: PendingRegistration): Promise<{
    readonly brokers: readonly UnregisteredBroker[];
    readonly reported: ReportedState;
  }> {
    const addresses = new Map<number, string>();
    for (const one of this.deps.liveness.heartbeatsOf(brokerName)) {
      if (one.clusterName === clusterName) addresses.set(one.brokerId, one.brokerAddr);
    }
    for (const one of this.fresh(brokerName)) {
      if (one.clusterName === clusterName) addresses.set(one.brokerId, one.address);
    }
    addresses.set(brokerId, address);

    const found = [...addresses].filter(([id]) => id >= 1 && id <= MAX_ID);
    const { probe } = this.deps;
    const probed = await Promise.all(
      found.map(async ([id, at]) => {
        const [result, topology] = await Promise.all([probe.inspect(at, id), probe.topologyOf(at)]);
        return { id, result, topology, unregistered: unregisteredBrokerOf(id, at, brokerName, result, topology) };
      }),
    );

    const nowMs = this.host.clock.monotonicMs();
    const nameServers = [...new Set(probed.flatMap(({ topology }) => topology.nameServers))];
    const registered = await Promise.all(
      nameServers.map((nameServer) => probe.registeredMaster(nameServer, clusterName, brokerName)),
    );

    return {
      brokers: probed.map(({ unregistered }) => unregistered).filter((one) => one !== undefined),
      reported: {
        silent: probed.filter(({ result }) => result === undefined).map(({ id }) => id),
        registered: registered.filter((address) => address !== undefined),
        isArriving: [...this.fresh(brokerName)].some(({ sinceMs }) => sinceMs > nowMs - ARRIVAL_MS),
      },
    };
  }

  private *fresh(brokerName: string): Generator<RememberedRegistration> {
    const sinceMs = this.host.clock.monotonicMs() - REMEMBERED_MS;
    for (const one of [...this.registrations.values()].reverse()) {
      if (one.brokerName === brokerName && one.heardMs >= sinceMs) yield one;
    }
  }

  private remember(registration: PendingRegistration): void {
    const key = JSON.stringify([registration.clusterName, registration.brokerName, registration.brokerId]);
    const heardMs = this.host.clock.monotonicMs();
    const before = this.registrations.get(key);
    const isRepeated = before !== undefined && heardMs - before.heardMs < REMEMBERED_MS;
    const sinceMs = isRepeated ? before.sinceMs : heardMs;
    const isAdoptable = (isRepeated && before.isAdoptable) || this.deps.machine.mayAdopt(registration.brokerName);
    this.registrations.set(key, { ...registration, sinceMs, heardMs, isAdoptable });
  }

  private warnOnce<Text extends string>(
    { clusterName, brokerName, brokerId }: PendingRegistration,
    text: FixedText<Text>,
    fields: Fields,
  ): void {
    const key = JSON.stringify([brokerName, text, fields]);
    if (this.logged.has(key) || this.logged.size >= MAX_REGISTRATIONS) return;
    this.logged.add(key);
    this.host.log.warn({ clusterName, brokerName, brokerId, ...fields }, text);
  }
}

function unregisteredBrokerOf(
  brokerId: number,
  address: string,
  brokerName: string,
  result: ProbeResult | undefined,
  { haAddress, follows }: BrokerTopology,
) {
  if (result === undefined || (result.brokerName !== undefined && result.brokerName !== brokerName)) return undefined;
  const { isMaster, epoch, maxOffset, settings } = result;
  return { brokerId, address, isMaster, epoch, maxOffset, settings, haAddress, follows } satisfies UnregisteredBroker;
}
