import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@batonmq/admin';
import { Consumer, Producer } from '@batonmq/client';
import { eventually } from '../../../../harness/deadline';
import { cliOf } from '../../../../harness/test-process';
import { mustRun } from '../../../../harness/run-command';
import type { Replica, Scenario, Step } from './scenarios';
import type { Server, Servers } from './servers';

const TOPIC = 'Orders';
const GROUP = 'billing';
const LIMIT_MS = 10_000;
const BATCH_SIZE = 12;
const BODY_BYTES = 100_000;
/** Nothing is created on demand, as in production. The other keys only make the run cheaper. */
const KEYS = {
  autoCreateTopicEnable: 'false',
  autoCreateSubscriptionGroup: 'false',
  mappedFileSizeCommitLog: String(1 << 20),
  maxMessageSize: String(1 << 19),
  maxHashSlotNum: '1000',
  maxIndexNum: '4000',
  registerNameServerPeriod: '10000',
  updateNameServerAddrPeriod: '5000',
};

const groupOf = (replica: Replica): string => `broker-${replica[0]}`;
const until = <T>(what: string, probe: () => Promise<T | undefined | false> | T | false): Promise<T> =>
  eventually(LIMIT_MS, what, probe, 250);

/** Runs one scenario on a cluster of its own. */
export class ScenarioRun {
  private readonly processes: Server[] = [];
  private readonly brokers = new Map<Replica, Server>();
  private readonly running = new Set<Replica>();
  /** The batch of each message that was sent and not yet consumed, by message id. */
  private readonly unconsumed = new Map<string, string>();
  /** The id of the latest batch's last message in each group. */
  private lastIds: readonly string[] = [];
  private nameServers = '';
  private controllers = '';
  private admin!: Admin;

  constructor(
    private readonly directory: string,
    private readonly servers: Servers,
  ) {}

  /** @returns the batches that lost messages @throws if the cluster does not serve at the end */
  async run(steps: readonly Step[], refusal: Scenario['refusal']): Promise<string[]> {
    try {
      await this.useNewNameServer();
      for (const step of [['start', 'a1'], ['create'], ...steps] satisfies Step[]) await this.perform(step);
      if (refusal !== undefined) await this.followDoctor(refusal.kind);
      for (const replica of this.running) await this.untilInSync(replica);
      await this.send('last');
      await this.consume();
      return [...new Set(this.unconsumed.values())];
    } finally {
      await Promise.all(this.processes.map((one) => one.kill('SIGKILL')));
      await this.admin?.stop();
    }
  }

  private async perform(step: Step): Promise<void> {
    switch (step[0]) {
      case 'start':
      case 'launch':
      case 'stop':
        for (const replica of step.slice(1) as Replica[]) await this[step[0]](replica);
        return;
      case 'create':
        for (const { address } of await this.admin.brokers.masters()) {
          await this.admin.createTopic(address, TOPIC, 1);
          await this.admin.groups.save(address, { groupName: GROUP });
        }
        return;
      case 'send':
        return this.send(step[1]);
      case 'consume':
        return this.consume();
      case 'copy store':
        return this.copyStore(step[1], step[2]);
      case 'copy tables':
        return this.copyTables(step[1], step[2]);
      case 'delete':
        for (const replica of step.slice(2) as Replica[]) this.delete(replica, step[1]);
        return;
      case 'make read-only':
        await this.admin.brokers.updateConfig(this.addressOf(step[1]), 'brokerPermission', '4');
        await until(
          'a read-only route',
          async () => !(await this.admin.nameServers.isWritable(this.nameServers, TOPIC, groupOf(step[1]))),
        );
        return;
      case 'change name server':
        return this.useNewNameServer();
      default:
        return step satisfies never;
    }
  }

  /** The first name server also runs the controller. */
  private async useNewNameServer(): Promise<void> {
    const { server, controllers } = await this.servers.nameServer(this.controllers === '');
    this.processes.push(server);
    await server.start();
    this.controllers ||= controllers;
    this.nameServers = server.address;
    await this.admin?.stop();
    this.admin = new Admin({ nameServers: this.nameServers, controllers: this.controllers });
    await until('the name server and the controller', () =>
      Promise.all([this.admin.clusterInfo(), this.admin.controllerLeader()]),
    );
    for (const replica of this.running) {
      await this.admin.brokers.updateConfig(this.addressOf(replica), 'namesrvAddr', server.address);
    }
  }

  private async launch(replica: Replica): Promise<void> {
    const broker =
      this.brokers.get(replica) ??
      (await this.servers.broker(replica, this.nameServers, this.controllers, {
        ...KEYS,
        brokerName: groupOf(replica),
      }));
    this.brokers.set(replica, broker);
    this.processes.push(broker);
    this.running.add(replica);
    await broker.start();
    await until(`a response of ${replica}`, () => this.admin.brokers.config(broker.address));
  }

  // oxlint-disable-next-line no-unused-private-class-members -- perform calls it by a computed name
  private async start(replica: Replica): Promise<void> {
    await this.launch(replica);
    await this.untilInSync(replica);
  }

  // oxlint-disable-next-line no-unused-private-class-members -- perform calls it by a computed name
  private async stop(replica: Replica): Promise<void> {
    this.running.delete(replica);
    await this.brokers.get(replica)?.kill('SIGTERM');
  }

  private async untilInSync(replica: Replica): Promise<void> {
    await until(`${replica} in sync with a registered master`, async () => {
      const group = await this.admin.replicaGroup(groupOf(replica));
      const [master] = await this.admin.brokers.masters({ brokerName: groupOf(replica) });
      return (
        master?.address === group?.masterAddress &&
        group?.inSync.some(({ brokerAddress }) => brokerAddress === this.addressOf(replica))
      );
    });
  }

  private async send(batch: string): Promise<void> {
    const groups = new Set([...this.running].map(groupOf));
    for (const name of groups) {
      await until(`a route to ${name}`, () => this.admin.nameServers.isWritable(this.nameServers, TOPIC, name));
    }
    const producer = new Producer({ nameServers: this.nameServers });
    const lastIds = new Map<string, string>();
    try {
      for (let count = 0; count < BATCH_SIZE * groups.size; count++) {
        const { messageId, brokerName } = await until(`a send of ${batch}`, () =>
          producer.send({ topic: TOPIC, body: randomBytes(BODY_BYTES) }),
        );
        this.unconsumed.set(messageId, batch);
        lastIds.set(brokerName, messageId);
      }
    } finally {
      await producer.stop();
    }
    if (lastIds.size < groups.size) throw new Error(`only ${[...lastIds.keys()].join()} accepted ${batch}`);
    this.lastIds = [...lastIds.values()];
  }

  private async consume(): Promise<void> {
    const consumer = new Consumer(
      { nameServers: this.nameServers, group: GROUP, topic: TOPIC, from: 'first', concurrency: 1 },
      ({ messageId }) => void this.unconsumed.delete(messageId),
    );
    try {
      await consumer.start();
      await until('the last messages', () => !this.lastIds.some((id) => this.unconsumed.has(id)));
    } finally {
      await consumer.stop();
    }
  }

  private async copyStore(from: string, to: string): Promise<void> {
    rmSync(this.storeOf(to), { recursive: true, force: true });
    mkdirSync(join(this.directory, to), { recursive: true });
    // Unlike Node.js, cp keeps sparse files sparse.
    await mustRun('cp', ['-a', this.storeOf(from), this.storeOf(to)], { limitMs: LIMIT_MS });
    if (from !== 'backup' && to !== 'backup') this.delete(to, /^brokerIdentity/);
  }

  private async copyTables(from: Replica, to: Replica): Promise<void> {
    mkdirSync(join(this.storeOf(to), 'config'), { recursive: true });
    for (const [file, name] of Object.entries({ 'topics.json': TOPIC, 'subscriptionGroup.json': GROUP })) {
      const content = await until(`${name} in ${file}`, () => {
        const text = readFileSync(join(this.storeOf(from), 'config', file), 'utf8');
        return text.includes(name) && text;
      });
      writeFileSync(join(this.storeOf(to), 'config', file), content);
    }
  }

  private delete(name: string, pattern: RegExp): void {
    const files = readdirSync(this.storeOf(name), { recursive: true, encoding: 'utf8' }).filter((file) =>
      pattern.test(file),
    );
    if (files.length === 0) throw new Error(`the store of ${name} has no file like ${pattern}`);
    for (const file of files) rmSync(join(this.storeOf(name), file));
  }

  private async followDoctor(kind: string): Promise<void> {
    const { remedy, commands } = await until(`the finding ${kind}`, async () =>
      (await this.admin.doctor({ gracePeriodMs: 0 })).findings.find((one) => one.kind.startsWith(kind)),
    );
    const [command] = commands;
    if (command === undefined) throw new Error(`the remedy names no command: ${remedy}`);
    await mustRun(process.execPath, [cliOf('mqadmin'), ...command, '-n', this.nameServers], { limitMs: LIMIT_MS });
  }

  private addressOf(replica: Replica): string {
    return this.brokers.get(replica)?.address ?? '';
  }

  private storeOf(name: string): string {
    return join(this.directory, name, 'store');
  }
}
