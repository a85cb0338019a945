import { textOf, type Host } from '@batonmq/host';
import { RemotingClient } from '@batonmq/remoting';
import { Prng } from '@batonmq/simulator';
import { BROKER_NAME } from '@batonmq/testing';
import { WireClient, expectOk } from '../clients/wire-client';
import type { WrittenRecord } from '../model/written-records';
import type { Environment } from './environment';
import { CLUSTER_USER, type Setting } from './settings';
import { Traffic } from './traffic';

/** `expiry`: the log is about to expire. `expired`: it has. */
type RetentionEvent = 'expiry' | 'expired';
type Task = () => Promise<void>;
/** @param skipMs for `expiry`, the time that is about to pass */
type Hook = (skipMs: number) => Promise<void>;

const HIGH_RATE_LOOPS = 12;

/** What a workload uses to reach the cluster, generate traffic and register its checks. */
export class WorkloadContext {
  readonly random: Prng;
  /** The super user, connected to the master of the first replica group. */
  readonly admin: WireClient;
  /** The same for each replica group. */
  readonly admins: readonly WireClient[];
  readonly traffic = new Traffic(this);
  readonly conditions: (() => string[] | Promise<string[]>)[] = [];
  readonly hooks: Record<RetentionEvent | 'verify', Hook[]> = { verify: [], expiry: [], expired: [] };
  private readonly machine: Host;
  private readonly anyReplica: WireClient;

  constructor(
    readonly name: string,
    private readonly environment: Environment,
    readonly cluster = environment.cluster,
    readonly disruptions = environment.disruptions,
    readonly losses = environment.losses,
    readonly history = environment.history,
  ) {
    this.random = new Prng(cluster.world.seed).split(`workload ${name}`);
    this.machine = this.host('client');
    this.anyReplica = this.connect('client', this.machine);
    const superUser = this.anyReplica.as(this.has('acl') ? CLUSTER_USER : undefined);
    this.admin = superUser.to(() => this.masterAddress());
    this.admins = [...environment.groups.keys()].map((group) => superUser.to(() => this.masterAddress(group)));
  }

  /**
   * Repeats an operation, about every `pauseMs`, while the workload is under load. It must succeed until the first
   * fault, and again after each recovery. @param operation resolves to whether it was confirmed
   */
  produce(pauseMs: number, operation: () => Promise<boolean>): void {
    if (!this.has('high-rate')) return this.traffic.produce(pauseMs, operation);
    for (let loop = 0; loop < HIGH_RATE_LOOPS; loop++) this.traffic.produce(pauseMs / 100, operation);
  }

  /** Repeats a step for the whole run, except in idle periods. */
  consume(step: Task): void {
    this.traffic.consume(step);
  }

  /** Liveness: after the faults, `problems` is polled until it returns nothing. */
  eventually(problems: () => string[] | Promise<string[]>): void {
    this.conditions.push(problems);
  }

  /** Safety: `check` runs on the recovered cluster once all `eventually` conditions hold, and calls `fail`. */
  verify(check: Task): void {
    this.hooks.verify.push(check);
  }

  on(event: RetentionEvent, hook: Hook): void {
    this.hooks[event].push(hook);
  }

  /** Declares that the workload leaves work pending for up to `ms`, so that a shorter skip need not expire the log. */
  keepsLogFor(ms: number): void {
    this.environment.pendingForMs = Math.max(this.environment.pendingForMs, ms);
  }

  fail(violation: string): void {
    this.environment.fail(`${this.name}: ${violation}`);
  }

  /** Adds a line to the trace. */
  note(text: string): void {
    this.cluster.world.note(`${this.name}: ${text}`);
  }

  /** Accepts matching error-level lines of a node for as long as `isExplained` says so. */
  expectErrorLogs(line: RegExp, isExplained: (node: string) => boolean): void {
    this.environment.errorLogs.expect(line, isExplained);
  }

  /** Turns a rejection into undefined. Until the first fault, a rejection is a violation. */
  attempt<T>(operation: Promise<T>): Promise<T | undefined> {
    return operation.catch((error: unknown) => {
      if (this.disruptions.since(0) && !(error instanceof TypeError)) this.note(textOf(error));
      else this.fail(textOf(error));
      return undefined;
    });
  }

  /** A client that sends each request to a random replica. With ACL it is a new user with only this permission. */
  async user(accessKey: string, action: 'Pub' | 'Sub', resources: readonly string[]): Promise<WireClient> {
    if (!this.has('acl')) return this.anyReplica;
    const credentials = { accessKey, secretKey: `${accessKey}-secret` };
    for (const admin of this.admins) {
      await expectOk(admin.createUser(credentials));
      await expectOk(admin.grant(accessKey, action, resources));
    }
    return this.anyReplica.as(credentials);
  }

  /** Boots a client machine, which partitions will include. */
  host(role: string): Host {
    const name = `${this.name}/${role}`;
    this.environment.clientMachines.push(name);
    return this.cluster.client(name);
  }

  /** An anonymous client on a new machine. */
  connect(role: string, host = this.host(role)): WireClient {
    const address = (): string =>
      this.random.chance(0.5) ? this.masterAddress() : this.random.pick(this.cluster.brokers).address;
    return new WireClient({ host, remoting: new RemotingClient(host), note: (text) => this.note(text) }, address);
  }

  /** Options for a client of `@batonmq/client` on a new machine, acting as the given user. */
  clientOptions(role: string, { credentials }: WireClient) {
    return { host: this.host(role), nameServers: this.cluster.namesrvAddress, ...(credentials && { credentials }) };
  }

  /** A replica that considers itself master, or any replica if none does. */
  masterAddress(brokerName = BROKER_NAME): string {
    const masters = this.environment.masters(brokerName);
    return this.random.pick(masters.length > 0 ? masters : (this.environment.groups.get(brokerName) ?? [])).address;
  }

  /** Every record that a master of the first replica group has written, oldest first. */
  writtenRecords(): readonly WrittenRecord[] {
    return this.environment.logs[0]?.all ?? [];
  }

  has(setting: Setting): boolean {
    return this.environment.has(setting);
  }

  keepsDefaultRetention(): boolean {
    return this.environment.keepsDefaultRetention;
  }

  /** False once a round is over: consumers then stop failing on purpose, so that the backlog drains. */
  isLoaded(): boolean {
    return this.traffic.phase === 'load';
  }

  /** Virtual ms since the start of the run. */
  now(): number {
    return this.cluster.world.now();
  }

  /** The clients' wall clock, which is always right. */
  wallMs(): number {
    return this.machine.clock.wallMs();
  }

  expiredUntilMs(): number {
    return this.environment.expiredUntilMs;
  }

  sleep(ms: number): Promise<void> {
    return this.environment.sleep(ms);
  }

  until(what: string, condition: () => boolean): Promise<void> {
    return this.environment.until(what, condition);
  }
}
