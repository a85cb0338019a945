import type { Broker } from '@batonmq/broker';
import { textOf } from '@batonmq/host';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import type { SimulatedCluster, SimulatedNode } from '@batonmq/testing';
import { allChecks, masterChecks } from '../checks/all-checks';
import { firstFew, type Check } from '../checks/check';
import { controllersConverged, watchControllers } from '../checks/controllers-agree';
import { watchDerivedState } from '../checks/derived-state-agrees';
import { readReplica } from '../checks/final-state';
import { observeBrokerAcks } from '../checks/observe-broker-acks';
import { checkSyncStateSets } from '../checks/sync-state-set-invariants';
import { watchElections } from '../checks/watch-elections';
import { Operator } from '../diagnosis/operator';
import { OutageWatch } from '../diagnosis/outage-watch';
import { DAMAGE_LOGS } from '../faults/damage';
import { isLogIntact } from '../faults/damager';
import type { Fault } from '../faults/fault';
import { FaultRunner } from '../faults/fault-runner';
import { siteDownMs } from '../faults/site-restart';
import { workloads } from '../workloads';
import { replication } from '../workloads/replication';
import type { Workload } from '../workloads/workload';
import { Availability } from './availability';
import { inspecting } from './cold-store';
import { forgetConsumed } from './crowded-disks';
import { Environment } from './environment';
import { INCIDENTS, sceneOf } from './incidents';
import { writeOldStore } from './old-store';
import { OUTAGES } from './outages';
import { expireLog, sealLog } from './retention';
import type { Round, ScenarioPlan } from './scenario-plan';
import { TIME_SKIP_MS } from './settings';
import { LEASE_MS } from './time-limits';
import type { Phase } from './traffic';
import { WorkloadContext } from './workload-context';

export interface ScenarioReport {
  /** One line per violation; empty if all checks passed. */
  readonly violations: readonly string[];
  /** Operations of all workloads that the cluster confirmed. */
  readonly confirmed: number;
  readonly faults: number;
  /** Records that were lost as the table of guarantees allows. */
  readonly lost: number;
  /** How often the group recovered only after a remedy that docs/evaluation/durability.md leaves to an operator. */
  readonly operatorActs: number;
  /** The outages that lasted long enough for a check of what `doctor` says about them. */
  readonly outages: number;
  /** Each injected fault, paired with each feature that was in use. */
  readonly encounters: readonly (readonly [feature: string, fault: string])[];
  readonly virtualMs: number;
  readonly events: number;
  /** Equal for equal runs. */
  readonly fingerprint: number;
  readonly trace: readonly string[];
}

/** Longer than the 60 s for which a queue stays locked to an ordered consumer. */
const DRAIN_LIMIT_MS = 80_000;
/** Until clients have refreshed their routes, a former master forwards their long polls, which hold memory. */
const STALE_ROUTE_MS = 30_000;
const RUN_LIMIT_MS = 1_000_000;
/** The longest outlasts the 120 s after which idle connections and clients expire. */
const IDLE_MS = [8000, 8000, 8000, 12_000, 12_000, 35_000, 130_000];

/**
 * Runs a plan: sets the workloads up, goes through the rounds of load, faults and recovery, and checks the result.
 * @param mutate injects a bug into the cluster before it starts
 */
export async function runScenario(
  plan: ScenarioPlan,
  mutate?: (cluster: SimulatedCluster) => void,
): Promise<ScenarioReport> {
  const selected = workloads.filter(({ name }) => plan.workloads.includes(name));
  const environment = new Environment(plan, selected);
  const { cluster, history } = environment;
  const { world } = cluster;
  mutate?.(cluster);
  observeBrokerAcks(cluster, history);
  watchElections(environment);
  if (cluster.controllers.length > 1) watchControllers(cluster, history, () => (environment.isPaused ? 1000 : 10));
  watchDerivedState(cluster, history);

  const scenario = new Scenario(plan, environment, selected);
  const crashed = (error: Error): void => environment.fail(`uncaught exception: ${error.stack}`);
  let isOver = false;
  void scenario
    .run()
    .catch(crashed)
    .finally(() => {
      isOver = true;
    });
  const limitMs = plan.rounds.reduce((sum, { pauseMs = 0 }) => sum + pauseMs, RUN_LIMIT_MS);
  const afterEachEvent = (): boolean => {
    checkSyncStateSets(cluster);
    return isOver;
  };
  await cluster.until('the scenario ends', limitMs, afterEachEvent).catch(crashed);
  return {
    violations: [...history.violations, ...environment.violations],
    confirmed: [...scenario.contexts.keys()].reduce((sum, { traffic }) => sum + traffic.confirmed, 0),
    faults: scenario.faults,
    lost: environment.losses.count,
    operatorActs: scenario.operator.acts,
    outages: scenario.outages,
    encounters: scenario.encounters,
    virtualMs: world.now(),
    events: world.events,
    fingerprint: world.fingerprint,
    trace: world.trace,
  };
}

class Scenario {
  readonly contexts: ReadonlyMap<WorkloadContext, Workload>;
  readonly encounters: [string, string][] = [];
  faults = 0;
  outages = 0;
  readonly operator: Operator;
  /** For the scenario's own requests and random choices. */
  private readonly context: WorkloadContext;
  /** Idle periods and retention are added once they have happened. */
  private readonly features: string[];

  constructor(
    private readonly plan: ScenarioPlan,
    private readonly environment: Environment,
    selected: readonly Workload[],
  ) {
    this.contexts = new Map(selected.map((workload) => [new WorkloadContext(workload.name, environment), workload]));
    this.context = new WorkloadContext('operator', environment);
    this.operator = new Operator(environment);
    this.features = [...plan.workloads, ...plan.settings.filter((name) => name !== 'idle' && name !== 'retention')];
  }

  async run(): Promise<void> {
    const { environment } = this;
    try {
      await this.startNodes();
      await environment.untilHealthy('the group is complete');
      environment.watchMasters();
      await this.forEach((context, workload) => workload.setUp(context));
      await environment.untilLearnersHaveCopied();
      // Slaves and name servers learn of the last change shortly after it is confirmed.
      await environment.sleep(500);
      await environment.allowLosses();
      let ordinaryRounds = 0;
      for (const round of this.plan.rounds) {
        if (round.incident === undefined && round.outage === undefined) {
          if (ordinaryRounds === 1) await this.betweenRounds();
          ordinaryRounds++;
        }
        if (round.pauseMs !== undefined) await this.pause(round.pauseMs);
        if (round.skipMs !== undefined) await this.skipTime(round.skipMs);
        await this.runRound(round);
      }
      await this.drainAndCheck();
      if (environment.violations.size === 0) await this.operator.expectNoFindings();
    } catch (error) {
      environment.fail(textOf(error));
      // Lost data is often the cause of a stall.
      inspecting(this.environment.cluster, () => this.checkLog(masterChecks));
    }
  }

  private async startNodes(): Promise<void> {
    const { environment } = this;
    const { nodes, brokers } = environment.cluster;
    const [first, ...others] = brokers as [SimulatedNode<Broker>, ...SimulatedNode<Broker>[]];
    if (!environment.has('old-store')) return nodes.forEach((node) => node.start());
    await writeOldStore(environment, first);
    // The broker with the data must found the group.
    for (const node of nodes) if (!others.some((other) => other === node)) node.start();
    await environment.until('the broker with the old store is master', () => environment.cluster.master === first);
    for (const node of others) node.start();
  }

  private async runRound(round: Round): Promise<void> {
    const { durationMs, faults, quiet, loadMs, lasting, restartAfterTruncationMs } = round;
    const { environment, operator } = this;
    const { random } = this.context;
    const { cluster, disruptions } = environment;
    const runner = new FaultRunner(cluster, environment.clientMachines, (fault, node) => this.noteFault(fault, node));
    cluster.world.note('phase: load');
    for (const { name, traffic } of this.contexts.keys()) traffic.enter(quiet.includes(name) ? 'drain' : 'load');
    runner.start(faults);
    const watch = new OutageWatch(environment, operator.machine);
    watch.start();
    const disarm =
      restartAfterTruncationMs === undefined ? undefined : runner.restartAfterTruncation(restartAfterTruncationMs);
    const cancelLoadLimit = loadMs === undefined ? undefined : cluster.world.after(loadMs, () => this.enter('drain'));
    await environment.sleep(durationMs);
    if (lasting !== undefined) {
      const inject = (): void => runner.startLasting(lasting, random.next());
      // Load for the whole time would cost much and show little.
      const stopEarly = cluster.world.after(2000, () => this.enter('drain'));
      await new Availability(environment, this.context).during(lasting, inject);
      stopEarly();
    }
    const parts = { environment, runner, random, operator, watch };
    if (round.incident !== undefined) await INCIDENTS[round.incident](sceneOf(parts));
    if (round.outage !== undefined) await OUTAGES[round.outage](sceneOf(parts));
    if (round.steps !== undefined) await round.steps(sceneOf(parts));
    runner.end();
    disruptions.networkHealed();
    // The load goes on during the first part of the recovery, which is when most elections happen.
    const stopLoad = cluster.world.after(1500, () => this.enter('drain'));
    await environment.untilHealthy('the group is complete again', () => {
      runner.restartFailedStarts();
      operator.attendToExpiredReplicas();
      operator.attendToFormerLearnerMaster();
      return runner.isIdle();
    });
    stopLoad();
    cancelLoadLimit?.();

    disarm?.();
    this.enter('probe');
    // A restarted name server has no routes until the brokers register again.
    const { registerNameServerPeriod } = environment.timeouts;
    await this.forEach(({ traffic }) =>
      environment.until('operations are confirmed again', () => traffic.hasProbed(), registerNameServerPeriod),
    );
    await environment.untilHealthy('the group is complete again');
    watch.stop();
    this.outages += watch.judged;
    disruptions.recovered();
    this.enter('drain');
  }

  private noteFault(fault: Fault, node: SimulatedNode): void {
    const { disruptions, errorLogs, groups } = this.environment;
    this.faults++;
    disruptions.begin(fault.kind, node);
    if (fault.kind === 'site') disruptions.restartsSite(siteDownMs(fault), fault.spreadMs);
    // Damage is reported when it is read, which can be much later.
    if (fault.kind === 'damage') errorLogs.expect(DAMAGE_LOGS, (name) => name === node.name);
    for (const feature of this.features) this.encounters.push([feature, fault.kind]);
    const replicas = [...groups.values()]
      .map((nodes) => nodes.map(({ name }) => name))
      .find((names) => names.includes(node.name));
    if (fault.kind === 'clock' && replicas !== undefined) errorLogs.clockJumped(fault, node.name, replicas);
  }

  private async betweenRounds(): Promise<void> {
    const { environment, context } = this;
    if (environment.has('idle')) {
      await this.pause(context.random.pick(IDLE_MS));
      this.features.push('idle');
    }
    if (environment.has('retention') && !environment.has('days')) await this.skipTime(TIME_SKIP_MS);
  }

  /** Checks everything so far, and then lets it expire. */
  private async skipTime(skipMs: number): Promise<void> {
    const { environment } = this;
    const { admin } = this.context;
    await this.drainAndCheck();
    const sealedEnd = await sealLog(environment, admin);
    await this.runHooks('expiry', skipMs);
    const isDeleted = await expireLog(environment, admin, { sealedEnd, skipMs });
    if (isDeleted && !this.features.includes('retention')) this.features.push('retention');
    await this.runHooks('expired');
  }

  private async pause(ms: number): Promise<void> {
    const { environment } = this;
    this.enter('idle');
    environment.isPaused = true;
    await environment.sleep(ms);
    environment.isPaused = false;
    this.enter('drain');
    environment.disruptions.resumed();
  }

  private async drainAndCheck(): Promise<void> {
    const { environment } = this;
    const deadlineMs = environment.cluster.world.now() + (this.plan.drainLimitMs ?? DRAIN_LIMIT_MS);
    await this.forEach(async (context) => {
      for (const condition of context.conditions) {
        let problems = await condition();
        for (; problems.length > 0 && context.now() < deadlineMs; problems = await condition()) {
          await context.sleep(300);
        }
        for (const problem of firstFew(problems, 3)) context.fail(problem);
      }
    });
    await this.runHooks('verify');
    // The checks below say more precisely what did not converge.
    await environment
      .until('replicas converge', () => inspecting(environment.cluster, () => this.hasConverged()))
      .catch((error: unknown) => environment.fail(textOf(error)));
    inspecting(environment.cluster, () => this.checkLog(allChecks));
    // A reservation that is never released would become an outage.
    for (const node of environment.cluster.brokers) {
      await environment.until(
        `${node.name} holds no memory for requests`,
        () => node.service === undefined || clientMemoryOf(node.service.core.host).requests.used === 0,
        STALE_ROUTE_MS,
      );
    }
  }

  private hasConverged(): boolean {
    const { cluster } = this.environment;
    const ends = cluster.brokers.flatMap(({ service }) => [
      service?.store.log.maxOffset(),
      service?.store.log.confirmOffset(),
    ]);
    const isDamaged = this.environment.disruptions.since(0, 'damage');
    if (isDamaged && !cluster.brokers.every(({ service }) => service !== undefined && isLogIntact(service))) {
      return false;
    }
    return new Set(ends).size === 1 && cluster.isComplete() && controllersConverged(cluster);
  }

  private checkLog(checks: readonly Check[]): void {
    const { environment } = this;
    const { cluster, history } = environment;
    const { master } = cluster;
    const unexplained = environment.losses.beyondLag(history, LEASE_MS);
    for (const line of firstFew(unexplained)) environment.fail(`loss is bounded: ${line}`);
    environment.losses.removeFrom(history, replication.name);
    if (master === undefined) {
      return environment.fail(`there is no master at the end: ${JSON.stringify(cluster.groupState())}`);
    }
    if (environment.disruptions.since(0, 'crowded-disk')) {
      forgetConsumed(history, (master.service as Broker).store.log.minOffset());
    }
    const slaves = cluster.brokers.filter((node) => node !== master && node.service !== undefined);
    const final = {
      master: readReplica(master, replication.name),
      slaves: slaves.map((node) => readReplica(node, replication.name)),
    };
    for (const check of checks) {
      for (const line of check.run({ cluster, history, final })) environment.fail(`${check.name}: ${line}`);
    }
  }

  private enter(phase: Phase): void {
    this.environment.cluster.world.note(`phase: ${phase}`);
    for (const { traffic } of this.contexts.keys()) traffic.enter(phase);
  }

  private runHooks(name: keyof WorkloadContext['hooks'], skipMs = 0): Promise<void> {
    return this.forEach(async ({ hooks }) => {
      for (const hook of hooks[name]) await hook(skipMs);
    });
  }

  /** Runs a task for all workloads concurrently. */
  private async forEach(task: (context: WorkloadContext, workload: Workload) => Promise<void>): Promise<void> {
    await Promise.all(
      [...this.contexts].map(([context, workload]) =>
        task(context, workload).catch((cause: unknown) =>
          Promise.reject(new Error(`${workload.name}: ${textOf(cause)}`)),
        ),
      ),
    );
  }
}
