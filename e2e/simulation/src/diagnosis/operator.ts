import type { Admin, Finding } from '@batonmq/admin';
import type { Broker } from '@batonmq/broker';
import { BROKER_NAME, type SimulatedNode } from '@batonmq/testing';
import type { Environment } from '../scenario/environment';
import { recoveryLimitMs } from '../scenario/time-limits';
import { isAboutOutage } from './is-about-outage';
import { OperatorMachine, summaryOf } from './operator-machine';

const RETRY_MS = 2000;
/** How long the operator waits for a replica with an expired log to start over. */
const START_OVER_MS = 5000;
/** Brokers register every 30 s, and remember failed sends for a minute if no further send arrives. */
const SETTLE_MS = 70_000;
/** An election, and a lower `minInSyncReplicas`. */
const MAX_REMEDIES = 2;

/** Acts only on what `doctor` says, and checks that its remedies do what they promise. */
export class Operator {
  readonly machine: OperatorMachine;
  /** How often the group did not recover until the operator acted. */
  acts = 0;
  /** When a replica was first seen with an expired log, by its name and log end. */
  private readonly expiredSinceMs = new Map<string, number>();
  private isAttending = false;

  constructor(private readonly environment: Environment) {
    this.machine = new OperatorMachine(environment);
  }

  /**
   * Applies the commands of the critical findings until the first group acknowledges a send. The machines that are down
   * count as permanently lost.
   * @throws Error if `doctor` has no such command, or if its commands do not help
   */
  async restoreService(): Promise<void> {
    const { environment, machine } = this;
    const { world } = environment.cluster;
    const lostBefore = environment.losses.count;
    const applied: Finding[] = [];
    let deadlineMs = world.now() + recoveryLimitMs(environment.timeouts);
    while (!(await machine.send(BROKER_NAME))) {
      const findings = await machine.doctor();
      const critical = findings.filter(isAboutOutage).filter(({ values }) => values['name'] === BROKER_NAME);
      if (critical.some(({ kind }) => kind === 'too-few-copies')) this.addReplica();
      const next = critical.find(changeOf);
      if (next !== undefined && applied.length < MAX_REMEDIES) {
        await this.apply(next);
        this.acts++;
        applied.push(next);
        deadlineMs = world.now() + recoveryLimitMs(environment.timeouts);
      } else if (world.now() > deadlineMs) {
        throw new Error(`no remedy restores service: doctor reports ${summaryOf(findings)}`);
      }
      await environment.sleep(RETRY_MS);
    }
    this.checkLosses(applied, lostBefore);
    // The remedy says to set the key back, and the rest of the run assumes the planned acknowledgement rule.
    for (const { kind, values } of applied) {
      if (kind !== 'too-few-in-sync') continue;
      const { address, needed } = values;
      await machine.withAdmin(({ brokers }) =>
        brokers.updateConfig(String(address), 'minInSyncReplicas', String(needed)),
      );
    }
  }

  /** Call repeatedly during a recovery. Consults `doctor` about a replica that does not start over by itself. */
  attendToExpiredReplicas(): void {
    const { cluster } = this.environment;
    const node = this.isAttending ? undefined : cluster.brokers.find((one) => this.staysExpired(one));
    if (node === undefined) return;
    this.isAttending = true;
    void this.emptyIfAdvised(node).then(() => {
      this.isAttending = false;
    });
  }

  /** Call repeatedly during a recovery. A learner that an operator has made master is not elected again by itself. */
  attendToFormerLearnerMaster(): void {
    const { cluster } = this.environment;
    const group = cluster.groupState();
    // Only that makes a learner a member.
    const isLearnerMember = ({ service }: SimulatedNode<Broker>): boolean =>
      service?.core.config.asyncLearner === true && group?.syncStateSet.includes(service.core.role.replicaId) === true;
    if (this.isAttending || group?.masterBrokerId !== undefined || !cluster.brokers.some(isLearnerMember)) return;
    this.isAttending = true;
    void this.restoreService()
      .catch((error: unknown) => this.environment.fail(String(error)))
      .then(() => {
        this.isAttending = false;
      });
  }

  /** Call after all faults have healed. A replaced disk is lasting damage, until its remedy has been applied. */
  async expectNoFindings(): Promise<void> {
    const { environment, machine } = this;
    const deadlineMs = environment.cluster.world.now() + SETTLE_MS;
    let findings = await machine.doctor({ probe: true, withSignals: true });
    while (findings.length > 0 && environment.cluster.world.now() < deadlineMs) {
      const replaced = findings.filter(({ kind }) => kind === 'replica-replaced');
      // The controllers refuse while the replica may still be alive, which the next attempt outlasts.
      const outcomes = await Promise.allSettled(replaced.map((one) => this.apply(one)));
      if (!outcomes.some(({ status }) => status === 'fulfilled')) await environment.sleep(RETRY_MS);
      findings = await machine.doctor({ probe: true, withSignals: true });
    }
    if (findings.length > 0) {
      environment.fail(`false alarm: in a settled cluster, doctor reports ${summaryOf(findings)}`);
    }
  }

  private addReplica(): void {
    const node = this.environment.cluster.brokers.find(({ machine }) => !machine.running);
    if (node === undefined) return;
    this.acts++;
    node.start();
  }

  private async apply(finding: Finding): Promise<void> {
    const [name = '', ...options] = changeOf(finding) ?? [];
    this.environment.cluster.world.note(`operator: mqadmin ${name} ${options.join(' ')}`);
    const option = (flag: string): string =>
      options.includes(flag) ? (options[options.indexOf(flag) + 1] ?? flag) : '';
    await this.machine.withAdmin((admin) => (CHANGES[name] as Change)(admin, option));
  }

  /** A remedy announces a loss by the last position that it keeps. The others must lose nothing. */
  private checkLosses(applied: readonly Finding[], lostBefore: number): void {
    if (applied.length === 0) return;
    const announced = applied.find(({ remedy }) => remedy.includes('loses all messages after'));
    const { epoch = Infinity, offset = Infinity } = announced?.values ?? {};
    const lost = this.environment.losses.update().slice(lostBefore);
    const unannounced = lost.find(
      (one) => one.group === BROKER_NAME && one.epoch <= Number(epoch) && one.endOffset <= Number(offset),
    );
    if (unannounced === undefined) return;
    this.environment.fail(
      `unannounced loss: the record that ends at ${unannounced.endOffset} is gone after: ${applied[0]?.remedy}`,
    );
  }

  private staysExpired({ name, service }: SimulatedNode<Broker>): boolean {
    const { master, world } = this.environment.cluster;
    const end = service?.core.group.state().role === 'slave' ? service.store.log.maxOffset() : 0;
    if (end === 0 || end >= (master?.service?.store.log.minOffset() ?? 0)) return false;
    const sinceMs = this.expiredSinceMs.getOrInsert(`${name} ${end}`, world.now());
    // A classic slave never starts over.
    return service?.replication === undefined || world.now() - sinceMs >= START_OVER_MS;
  }

  private async emptyIfAdvised(node: SimulatedNode<Broker>): Promise<void> {
    const findings = await this.machine.doctor();
    const isAdvised = findings.some(
      ({ kind, values }) => kind === 'replica-expired' && values['address'] === node.address,
    );
    if (!isAdvised || !this.staysExpired(node)) return this.environment.sleep(RETRY_MS);
    this.acts++;
    this.environment.cluster.world.note(`operator: emptying the store of ${node.name}`);
    const { files } = node.machine.boot();
    for (const name of files.list('/store')) if (name !== 'brokerIdentity') files.removeTree(`/store/${name}`);
    files.syncDir('/store');
    node.kill();
    node.start();
  }
}

/** @param option the value of a flag; empty if the flag is absent */
type Change = (admin: Admin, option: (flag: string) => string) => Promise<unknown>;

/** What `mqadmin` does for these commands. The program itself cannot run here, because it uses the real network. */
const CHANGES: Readonly<Record<string, Change>> = {
  electMaster: ({ controllers }, option) =>
    controllers.elect(option('-c'), option('-bn'), Number(option('-b')), option('--unclean') !== ''),
  updateBrokerConfig: ({ brokers }, option) => brokers.updateConfig(option('-b'), option('-k'), option('-v')),
  cleanBrokerMetadata: ({ controllers }, option) =>
    controllers.clean(option('-c'), option('-bn'), [Number(option('-b'))], false),
};

const changeOf = ({ commands }: Finding): readonly string[] | undefined =>
  commands.find(([name = '']) => name in CHANGES);
