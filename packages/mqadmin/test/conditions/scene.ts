import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import {
  Consumer,
  LiteConsumer,
  NonRetryableError,
  Producer,
  SimpleConsumer,
  SuspendError,
  type Delivery,
  type LiteDelivery,
} from '@batonmq/client';
import type { Host } from '@batonmq/host';
import { SimulatedCluster } from '@batonmq/testing';
import { mqadmin } from '../command-line';

export const GROUP_KINDS = ['pull', 'pop', 'broadcasting', 'lite'] as const;
export type GroupKind = (typeof GROUP_KINDS)[number];

const ADMIN = { accessKey: 'admin', secretKey: 'secret' };
const ACCESS_CONTROL = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  initAuthenticationUser: '{"username":"admin","password":"secret"}',
  innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"secret"}',
};
const YEAR_MS = 365 * 86_400_000;
const LIMIT_MS = 900_000;
/** With these between the first and the last, a queue takes several pulls. */
const FILLERS = 70;

/** Two replica groups of two brokers each, with messages, dead letters and a consumer of each kind. */
export class Scene {
  /** What `nodeHost` returns, so that mqadmin runs in the simulation. */
  static operator: Host;

  readonly cluster: SimulatedCluster;
  readonly groupB: ReturnType<SimulatedCluster['addReplicaGroup']>;
  /** The lite topics of the messages that the wildcard group `tenants` has got. */
  readonly tenantCalls: string[] = [];
  private readonly directory = mkdtempSync(`${tmpdir()}/batonmq-conditions-`);
  private readonly names: Record<string, string> = { directory: this.directory };
  private isCommandRunning = false;

  constructor(brokerProperties: Record<string, string> = {}) {
    this.cluster = new SimulatedCluster({
      seed: 1,
      controllers: 1,
      brokers: 2,
      brokerProperties: { ...ACCESS_CONTROL, ...brokerProperties },
      traceLevel: 'none',
    });
    this.groupB = this.cluster.addReplicaGroup('broker-b', 2);
  }

  /** Without topics and clients. */
  async startCluster(): Promise<void> {
    Scene.operator = this.cluster.client('operator');
    await this.cluster.start();
    await this.recover();
  }

  async start(): Promise<void> {
    writeFileSync(`${this.directory}/topics.json`, '[{"topicName":"listed","readQueueNums":1,"writeQueueNums":1}]');
    writeFileSync(`${this.directory}/groups.json`, '[{"groupName":"listed"}]');
    await this.startCluster();
    for (const line of [
      'updateTopic -c DefaultCluster -t orders -r 1 -w 1',
      'updateTopic -c DefaultCluster -t spare -r 1 -w 1',
      'updateTopic -b {b} -t only-b -r 1 -w 1',
      'updateTopic -c DefaultCluster -t chats -r 1 -w 1 -a +message.type=LITE',
      'updateSubGroup -c DefaultCluster -g lite --attributes +lite.bind.topic=chats',
      'updateSubGroup -c DefaultCluster -g tenants --attributes +lite.bind.topic=chats,+lite.sub.wildcard=true',
      ...['pull', 'pop', 'broadcasting'].map((group) => `updateSubGroup -c DefaultCluster -g ${group}`),
      'createUser -c DefaultCluster -u nobody -p secret',
    ]) {
      await this.must(line);
    }
    await this.finish(this.startClients());
    await this.cluster.world.run(30_000);
    const subscribers = await this.must('getLiteTopicInfo -p chats -l {lite} -s true');
    this.names['liteClient'] = /[\d.]+@[\w#]+/.exec(subscribers)![0];
  }

  stop(): void {
    rmSync(this.directory, { recursive: true });
  }

  get masterOfB() {
    return this.groupB.find(({ service }) => service?.role.current === 'master');
  }

  /** Starts the brokers that are down, and waits until all are in sync. */
  async recover(): Promise<void> {
    for (const node of [...this.cluster.brokers, ...this.groupB]) if (!node.machine.running) node.start();
    const isInSync = () =>
      [this.cluster.master, this.masterOfB].every(
        (one) => one?.service?.replication?.state().syncStateSet.length === 2,
      );
    await this.cluster.until('both groups are in sync', LIMIT_MS, isInSync);
    await this.cluster.world.run(2000);
  }

  fill(text: string, group: GroupKind = 'pull'): string {
    const { cluster } = this;
    const master = cluster.master ?? cluster.brokers[0]!;
    const names: Record<string, unknown> = {
      ...this.names,
      a: master.address,
      b: (this.masterOfB ?? this.groupB[0]!).address,
      slave: cluster.brokers.find((node) => node !== master)!.address,
      masterId: cluster.brokerIdOf(master.name),
      group,
      topic: group === 'lite' ? 'chats' : 'orders',
      client: `${cluster.world.machine(group).address}@`,
    };
    return text.replace(/\{(\w+)\}/g, (_, name: string) => String(names[name]));
  }

  /** Runs a line, and calls `fault` while the command waits. @returns `isHit`: whether it did so before the end */
  async runWith(
    line: string,
    afterMs: number,
    fault: () => void,
  ): Promise<{ code: number; text: string; isHit: boolean }> {
    let isHit = false;
    const cancel = this.cluster.world.after(afterMs, () => {
      isHit = this.isCommandRunning;
      fault();
    });
    const result = await this.run(line);
    cancel();
    return { ...result, isHit };
  }

  /** Runs a line as it is, without `-n`. */
  async type(words: readonly string[], user = 'admin'): Promise<{ code: number; text: string }> {
    this.isCommandRunning = true;
    const running = mqadmin(...words, '--accessKey', user, '--secretKey', 'secret').finally(() => {
      this.isCommandRunning = false;
    });
    const { code, out, error } = await this.finish(running);
    return { code, text: error + out };
  }

  run(line: string, user?: string): Promise<{ code: number; text: string }> {
    return this.type([...this.fill(line).split(' '), '-n', this.cluster.namesrvAddress], user);
  }

  async must(line: string): Promise<string> {
    const { code, text } = await this.run(line);
    if (code !== 0) throw new Error(`${line}: ${text}`);
    return text;
  }

  optionsOf(name: string): { host: Host; nameServers: string; credentials: typeof ADMIN } {
    return { host: this.cluster.client(name), nameServers: this.cluster.namesrvAddress, credentials: ADMIN };
  }

  async finish<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    work.then(end, end);
    await this.cluster.until('the command has ended', LIMIT_MS, () => hasEnded);
    return work;
  }

  private async startClients(): Promise<void> {
    const groupOf = (group: GroupKind) => ({
      ...this.optionsOf(group),
      group,
      topic: 'orders',
      from: 'first' as const,
    });
    const producer = new Producer({ ...this.optionsOf('shop'), group: 'shop' });
    for (const brokerName of ['broker-a', 'broker-b']) {
      for (const keys of ['first', ...Array<string>(FILLERS).fill('filler'), 'bad', 'last']) {
        const { messageId } = await producer.send({
          topic: 'orders',
          brokerName,
          keys,
          body: `${keys} of ${brokerName}`,
        });
        this.names['id'] = messageId;
      }
    }
    for (const liteTopic of 'abcdefgh') {
      const { brokerName } = await producer.send({ topic: 'chats', liteTopic, body: 'hello' });
      if (brokerName === 'broker-a') this.names['liteOfA'] = liteTopic;
      else if (this.names['suspended'] === undefined) this.names['suspended'] = liteTopic;
      else this.names['lite'] = liteTopic;
    }

    const failBad = ({ keys }: Delivery): void => {
      if (keys.includes('bad')) throw new NonRetryableError('declined');
    };
    const pull = new Consumer(groupOf('pull'), failBad).on('error', () => {});
    const broadcasting = new Consumer({ ...groupOf('broadcasting'), broadcast: true }, () => {}).on('error', () => {});
    const pop = new SimpleConsumer(groupOf('pop')).on('error', () => {});
    const suspend = (): never => {
      throw new SuspendError(YEAR_MS);
    };
    const failFirst = ({ liteTopic }: LiteDelivery): void => {
      const isFirst = !this.tenantCalls.includes(liteTopic);
      this.tenantCalls.push(liteTopic);
      if (isFirst && liteTopic === this.names['lite']) throw new NonRetryableError('declined');
      if (isFirst && [this.names['liteOfA'], this.names['suspended']].includes(liteTopic)) suspend();
    };
    const liteOf = (group: string) => ({ ...this.optionsOf(group), group, topic: 'chats' });
    const lite = new LiteConsumer(liteOf('lite'), suspend).on('error', () => {});
    const tenants = new LiteConsumer(liteOf('tenants'), failFirst).on('error', () => {});
    await Promise.all([pull.start(), broadcasting.start(), tenants.start()]);
    for (const name of ['lite', 'liteOfA']) await lite.subscribe(this.names[name]!);
    for (let count = 0; count < 2 * (FILLERS + 3);) {
      const messages = await pop.receive();
      count += messages.length;
      await Promise.all(messages.map((message) => pop.acknowledge(message)));
    }
  }
}
