import { decodeMessages, javaHash } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { Prng } from '@batonmq/simulator';
import {
  DAMAGES,
  DAMAGE_LOGS,
  FILE_KINDS,
  damageFile,
  filesByKind,
  type Damage,
  type FileKind,
} from '@batonmq/simulation';
import { allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/raw-client';
import { COMPACTED, Group, type BrokerNode } from '../support/replica-group';

/** A deeper run tries each kind with each damage in each situation; otherwise, one combination in twelve. */
const DEPTH = Number(process.env['BATONMQ_DEPTH'] ?? 1);

const KEYS = {
  allAckInSyncStateSet: 'false',
  fileReservedTime: '72',
  flushCommitLogThoroughInterval: '500',
  autoCreateTopicEnable: 'false',
  enableLmq: 'true',
  enableMultiDispatch: 'true',
  mappedFileSizeConsumeQueue: '200',
  mapperFileSizeBatchConsumeQueue: '460',
  maxIndexNum: '64',
  messageDelayLevel: '6s',
  scrubInterval: '3000',
};
const LMQ = '%LMQ%orders';
const TAGS = ['TagB', 'TagC'];
const INNER_BATCH = 0x80;

const SITUATIONS = ['stopped', 'killed', 'running'].flatMap((when) =>
  ['master', 'slave'].map((role) => ({ when, role })),
);
type Situation = (typeof SITUATIONS)[number];

/** Three replicas whose messages, topics, groups and offsets keep growing. */
class Trial {
  /** The bodies that each queue must have. Those of `Later` are delayed, and so in any order. */
  private readonly sent: Record<string, string[]> = { Orders: [], Batches: [], Compacted: [], Later: [] };
  private readonly names: string[] = [];
  private committed = 0;

  constructor(
    private readonly group: Group,
    private readonly prng: Prng,
  ) {}

  /** Leaves the messages of `Kept` only in kept files. */
  async keepSome(): Promise<void> {
    const { cluster } = this.group;
    await this.group.createTopic('Kept');
    this.sent['Kept'] = [];
    for (let count = 0; count < 3; count++) await this.send('Kept', {});
    await this.group.send('broker-a', 20, {}, { body: 'x'.repeat(3000) });
    for (const { machine } of cluster.brokers) machine.disk.foreignBytes = 0.87 * machine.disk.capacityBytes;
    const isKept = ({ service }: BrokerNode): boolean => service!.store.minOffsetInQueue('Kept', 0) === 3;
    await cluster.until('the files are converted', 60_000, () => cluster.brokers.every(isKept));
    for (const { machine } of cluster.brokers) machine.disk.foreignBytes = 0;
  }

  async setUp(): Promise<void> {
    const attributes: Record<string, string> = { Batches: '+queue.type=BatchCQ', Compacted: COMPACTED };
    for (const topic of Object.keys(this.sent)) await this.group.createTopic(topic, attributes[topic]);
    await this.work();
    // Some files are first written by a stop.
    await this.group.cluster.world.run(7000);
    for (const node of this.group.cluster.brokers) {
      await settle(this.group.cluster, node.stop());
      node.start();
      await this.whenComplete();
    }
    await this.work();
  }

  /** @returns whether there was such a file */
  async run(kind: FileKind, how: Damage, { when, role }: Situation): Promise<boolean> {
    const { group, prng } = this;
    const { cluster } = group;
    const victim = role === 'master' ? group.master : group.slave;
    const running = victim.service!.core.host.files;
    const readFiles = () =>
      new Map(
        filesByKind(running)
          .get(kind)
          ?.map((path) => [path, running.readAll(path)]),
      );
    let older = readFiles();
    await this.work();
    // Long enough for the log to be synced and marked, and for the slaves to copy the offsets.
    await cluster.world.run(2500);
    if (kind === 'the metadata journal') {
      // A checkpoint has replaced the journal by now. Damage matters to the entries before the next checkpoint.
      older = readFiles();
      await this.work();
      await cluster.world.run(1500);
    }
    if (when === 'stopped') {
      // The master stops last, so that no other replica can be elected.
      const others = role === 'master' ? cluster.brokers.filter((one) => one !== victim) : [];
      for (const node of [...others, victim]) {
        await settle(cluster, node.stop());
        await cluster.world.run(1000);
      }
    }
    const files = when === 'running' ? running : victim.machine.boot().files;
    const paths = filesByKind(files).get(kind) ?? [];
    const path =
      how === 'an older version'
        ? (paths.findLast((one) => older.has(one)) ?? '')
        : paths.length > 0
          ? prng.pick([...paths])
          : undefined;
    cluster.world.note(`damage: ${how} in ${path} of the ${when} ${role} ${victim.name}`);
    if (path !== undefined) damageFile(victim.machine, files, path, how, older.get(path), prng);
    if (when === 'running') await this.electAndCheck(victim);
    victim.kill();
    for (const node of cluster.brokers) if (node.service === undefined) node.start();
    await this.electAndCheck(victim);
    return paths.length > 0;
  }

  private async work(): Promise<void> {
    const { group, names } = this;
    const name = `name${names.length}`;
    await group.createTopic(name);
    await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, JSON.stringify({ groupName: name }));
    names.push(name);
    for (const TAG of [...TAGS, ...TAGS, ...TAGS]) await this.send('Orders', { TAGS: TAG, INNER_MULTI_DISPATCH: LMQ });
    for (const tag of TAGS) await this.send('Batches', { TAGS: tag, INNER_NUM: '1' }, INNER_BATCH);
    await this.send('Compacted', {});
    await this.send('Later', { DELAY: '1' });
    await this.send('Later', { TIMER_DELAY_SEC: '6' });
    const commit = { consumerGroup: 'name0', topic: 'Orders', queueId: '0', commitOffset: String(++this.committed) };
    await group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, commit);
  }

  private async send(topic: string, properties: Record<string, string>, sysFlag = 0): Promise<void> {
    const key = `${topic}-${this.sent[topic]!.length}`;
    const body = `${key}:`.padEnd(700, 'x');
    await this.group.send(topic, 1, { ...properties, KEYS: key }, { body, sysFlag });
    this.sent[topic]!.push(body);
  }

  private whenComplete(): Promise<void> {
    const { cluster } = this.group;
    const isMember = (node: BrokerNode): boolean =>
      node.service?.core.role.current !== 'none' &&
      cluster.groupState()?.syncStateSet.includes(node.service?.core.role.replicaId ?? -1) === true;
    return cluster.until('all in sync', 60_000, () => cluster.master !== undefined && cluster.brokers.every(isMember));
  }

  private async electAndCheck(node: BrokerNode): Promise<void> {
    const { cluster } = this.group;
    await this.whenComplete();
    await cluster.until('the kept files are checked', 10_000, () => node.service!.core.kept.state !== 'incomplete');
    await cluster.world.run(1000);
    const brokerId = String(node.service!.core.role.replicaId);
    const header = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId, designateElect: 'true' };
    if (cluster.master !== node) {
      await this.group.invoke(RequestCode.CONTROLLER_ELECT_MASTER, header, '', cluster.controllerAddress);
    }
    await cluster.until('the election', 10_000, () => cluster.master === node);
    await this.whenComplete();
    const delayed = this.sent['Later']!;
    const hasDelivered = (): boolean => delayed.every((body) => read(node, 'Later').includes(body));
    for (let seconds = 0; !hasDelivered(); seconds++) {
      expect(seconds).toBeLessThan(15);
      await cluster.world.run(1000);
    }
    // New messages must not get the offsets of lost units.
    await this.send('Orders', { TAGS: TAGS[this.sent['Orders']!.length % 2]!, INNER_MULTI_DISPATCH: LMQ });
    await this.send('Orders', { TAGS: TAGS[this.sent['Orders']!.length % 2]!, INNER_MULTI_DISPATCH: LMQ });
    for (const one of cluster.brokers) await this.expectEverything(one);
  }

  private async expectEverything(node: BrokerNode): Promise<void> {
    const { topics, groups, offsets, store } = node.service!.core;
    const { Orders = [], Batches = [], Compacted = [], Kept = [] } = this.sent;
    const found = (topic: string) => (body: string) =>
      store.queryByKey(topic, body.slice(0, body.indexOf(':')), 8, 0, Infinity).records.length === 1;
    await this.eventually(() => {
      for (const [topic, bodies] of Object.entries({ Orders, Batches })) {
        for (const [at, tag] of TAGS.entries()) {
          expect(keysOf(read(node, topic, tag))).toEqual(keysOf(bodies.filter((_, index) => index % 2 === at)));
        }
      }
      for (const [topic, bodies] of Object.entries({ Orders, Batches, Compacted, Kept, [LMQ]: Orders })) {
        expect(keysOf(read(node, topic))).toEqual(keysOf(bodies));
      }
      expect(keysOf(Orders.filter(found('Orders')))).toEqual(keysOf(Orders));
      expect(store.damage.ranges).toEqual([]);
    });
    expect(this.names.filter((name) => topics.get(name) === undefined || groups.get(name) === undefined)).toEqual([]);
    // A lower offset only causes duplicates.
    expect(offsets.query('Orders', 'name0', 0) ?? 0).toBeLessThanOrEqual(this.committed);
    expect(offsets.query('Orders', 'name0', 0) ?? 0).toBeGreaterThanOrEqual(this.committed - 1);
  }

  private async eventually(check: () => void): Promise<void> {
    for (let tries = 1; ; tries++) {
      try {
        return check();
      } catch (error) {
        if (tries === 20) throw error;
        await this.group.cluster.world.run(250);
      }
    }
  }
}

/** Shortens intact bodies, for readable failures. */
const keysOf = (bodies: string[]): string[] =>
  bodies.map((body) => (body.length === 700 ? body.replace(/x+$/, '') : body));

/** What a consumer gets, as far as it gets at once. */
function read({ service }: BrokerNode, topic: string, tag?: string): string[] {
  const filter = tag === undefined ? undefined : { matchesTags: (code: number) => code === javaHash(tag) };
  const got: string[] = [];
  for (let at = 0; ;) {
    const { chunks, nextBeginOffset } = service!.core.queues.getMessages(topic, 0, at, 32, 1 << 20, filter);
    // Clients filter again, by the tag itself.
    const kept = chunks.flatMap(decodeMessages).filter((one) => !tag || one.properties.get('TAGS') === tag);
    got.push(...kept.map(({ body }) => String(body)));
    if (nextBeginOffset <= at) return got;
    at = nextBeginOffset;
  }
}

const KINDS = (Object.keys(FILE_KINDS) as FileKind[]).slice(1);

it.each(KINDS)('damage to %s on one replica loses nothing, and needs no operator', async (kind) => {
  allowErrorLogs(DAMAGE_LOGS);
  const index = KINDS.indexOf(kind);
  const trial = new Trial(await Group.start(KEYS, { brokers: 3 }), new Prng(DEPTH).split(kind));
  if (kind.includes('kept')) await trial.keepSome();
  await trial.setUp();
  const combinations = DAMAGES.flatMap((how) => SITUATIONS.map((situation) => ({ how, situation })));
  let wasFound = false;
  for (const { how, situation } of combinations.filter((_, at) => DEPTH > 1 || (at + index) % 13 === 0)) {
    const { when, role } = situation;
    // Deleting the identity is how an operator asks for a new one. Only an operator can replace the last member.
    if (kind === 'the identity' && how === 'deletion' && when === 'stopped' && role === 'master') continue;
    const hasFile = await trial.run(kind, how, situation).catch((error: Error) => {
      throw new Error(`${how} on a ${when} ${role}: ${error.message}`, { cause: error });
    });
    wasFound ||= hasFile;
  }
  expect(wasFound).toBe(true);
});
