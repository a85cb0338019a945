import type { Files } from '@batonmq/host';
import { decodeMessages } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../error-logs';
import { settle } from '../raw-client';
import { Group, type BrokerNode } from './group';

/** A deeper run tries each kind with each damage in each situation; otherwise, one combination in ten. */
const IS_DEEP = Number(process.env['BATONMQ_DEPTH'] ?? 1) > 1;

const KEYS = {
  allAckInSyncStateSet: 'false',
  fileReservedTime: '72',
  flushCommitLogThoroughInterval: '500',
  autoCreateTopicEnable: 'false',
};

/** Every kind of file in a broker's store. Of several files of a kind, the last in this order is damaged. */
const KINDS: Readonly<Record<string, RegExp>> = {
  'an old commit log file': /^commitlog\/0+$/,
  'the newest commit log file': /^commitlog\/\d+$/,
  'record checksums': /^checksums\/\d+$/,
  'a consume queue': /^consumequeue\/Orders\/0\/\d+$/,
  'the queue of metadata records': /^consumequeue\/(?!Orders).*\/\d+$/,
  'the list of queues': /^queuelist\.json$/,
  'the key index': /^index\/\d+$/,
  'the checkpoint': /^checkpoint$/,
  'the abort file': /^abort$/,
  'the lock': /^lock$/,
  'the epochs': /^epochFileCheckpoint$/,
  'the copy of the epochs': /^epochFileCheckpoint\.bak$/,
  'the identity': /^brokerIdentity$/,
  'the copy of the identity': /^brokerIdentity\.bak$/,
  'the topics': /^config\/topics\.json$/,
  'the groups': /^config\/subscriptionGroup\.json$/,
  'the consumer offsets': /^config\/consumerOffset\.json$/,
  'the copy of a table': /^config\/.*\.bak$/,
  'the seal of a table': /^config\/.*\.sum$/,
  'the metadata journal': /^config\/tables-\d+\.journal$/,
  'the metadata key': /^config\/metadata\.key$/,
};
/** Files that are only evidence, and those of capabilities, which this test does not load with work. */
const OTHERS = /^(cut-tail\/|config\/.*\.(rejected|json)$|config\/timer|timer|lmqindex\/|compaction\/)/;

type Damage = (files: Files, path: string, older: Buffer | undefined) => void;

/** Changes the file in place, so that open handles see it. */
const rewriting =
  (change: (bytes: Buffer, used: number, older: Buffer | undefined) => Buffer): Damage =>
  (files, path, older) => {
    const before = Buffer.from(files.readAll(path)!);
    const bytes = change(before, before.findLastIndex((byte) => byte !== 0) + 1, older);
    const file = files.open(path, 'write');
    file.writeSync(bytes, 0, bytes.length, 0);
    file.truncateSync(bytes.length);
    file.close();
  };

const DAMAGES: Readonly<Record<string, Damage>> = {
  'a flipped bit': rewriting((bytes, used) => bytes.fill(bytes[used >> 1]! ^ 1, used >> 1, (used >> 1) + 1)),
  'a zeroed block': rewriting((bytes, used) => bytes.fill(0, used >> 1, Math.min(bytes.length, (used >> 1) + 512))),
  truncation: rewriting((bytes, used) => bytes.subarray(0, used >> 1)),
  deletion: (files, path) => files.remove(path),
  'an older version': rewriting((bytes, _used, older) => older ?? bytes),
};

const SITUATIONS = ['stopped master', 'running slave', 'stopped slave', 'running master'] as const;
type Situation = (typeof SITUATIONS)[number];

function pathsIn(files: Files, directory = ''): string[] {
  return files.list(`/store/${directory}`).flatMap((name) => {
    const path = directory + name;
    return files.stat(`/store/${path}`)?.kind === 'directory' ? pathsIn(files, `${path}/`) : [path];
  });
}

/** Three replicas whose messages, topics, groups and offsets keep growing. */
class Trial {
  readonly unknown = new Set<string>();
  private readonly bodies: string[] = [];
  private readonly names: string[] = [];
  private committed = 0;

  constructor(readonly group: Group) {}

  async work(): Promise<void> {
    const { group, bodies, names } = this;
    const name = `name${names.length}`;
    await group.createTopic(name);
    await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, JSON.stringify({ groupName: name }));
    names.push(name);
    for (let count = 0; count < 8; count++) {
      bodies.push(`${bodies.length}:`.padEnd(1200, 'x'));
      await group.send('Orders', 1, {}, { body: bodies.at(-1)! });
    }
    const commit = { consumerGroup: 'name0', topic: 'Orders', queueId: '0', commitOffset: String(++this.committed) };
    await group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, commit);
  }

  async run(kind: RegExp, damage: Damage, situation: Situation): Promise<void> {
    const { group } = this;
    const { cluster } = group;
    const victim = situation.endsWith('master') ? group.master : group.slave;
    const before = victim.service!.core.host.files;
    const older = new Map(
      pathsIn(before)
        .filter((path) => kind.test(path))
        .map((path) => [path, Buffer.from(before.readAll(`/store/${path}`)!)]),
    );
    await this.work();
    // Long enough for the log to be synced and marked, and for the slaves to copy the offsets.
    await cluster.world.run(2500);
    const apply = (files: Files): void => {
      const paths = pathsIn(files);
      const isKnown = (path: string): boolean => [OTHERS, ...Object.values(KINDS)].some((one) => one.test(path));
      for (const path of paths) if (!isKnown(path)) this.unknown.add(path);
      const path = paths.findLast((one) => kind.test(one));
      if (path !== undefined) damage(files, `/store/${path}`, older.get(path));
    };
    if (situation.startsWith('running')) {
      apply(before);
      victim.kill();
    } else {
      // The master stops last, so that no other replica can be elected.
      const others = victim === group.master ? cluster.brokers.filter((one) => one !== victim) : [];
      for (const node of [...others, victim]) {
        await settle(cluster, node.stop());
        await cluster.world.run(1000);
      }
      apply(victim.machine.boot().files);
      victim.kill();
    }
    for (const node of cluster.brokers) if (node.service === undefined) node.start();
    await this.whenComplete();
    await this.elect(victim);
    await this.expectEverything();
  }

  private whenComplete(): Promise<void> {
    const { cluster } = this.group;
    const isMember = (node: BrokerNode): boolean =>
      node.service?.core.role.current !== 'none' &&
      cluster.groupState()?.syncStateSet.includes(node.service?.core.role.replicaId ?? -1) === true;
    return cluster.until('all in sync', 60_000, () => cluster.master !== undefined && cluster.brokers.every(isMember));
  }

  private async elect(node: BrokerNode): Promise<void> {
    const { cluster } = this.group;
    await cluster.world.run(1500);
    const brokerId = String(node.service!.core.role.replicaId);
    const header = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId, designateElect: 'true' };
    if (cluster.master !== node)
      await this.group.invoke(RequestCode.CONTROLLER_ELECT_MASTER, header, '', cluster.controllerAddress);
    await cluster.until('the election', 10_000, () => cluster.master === node);
    await this.whenComplete();
  }

  private async expectEverything(): Promise<void> {
    const { cluster } = this.group;
    for (const node of cluster.brokers) {
      const { queues, topics, groups, offsets, store } = node.service!.core;
      const got: string[] = [];
      const readOn = (): boolean => {
        const { messages } = queues.getMessages('Orders', 0, got.length, 32, 1 << 20);
        got.push(...messages.flatMap(decodeMessages).map(({ body }) => String(body)));
        return got.length === this.bodies.length || (messages.length > 0 && readOn());
      };
      await cluster.until(`${node.name} serves every message`, 1000, readOn);
      expect(got).toEqual(this.bodies);
      expect(this.names.filter((name) => topics.get(name) === undefined || groups.get(name) === undefined)).toEqual([]);
      // A lower offset only causes duplicates.
      expect(offsets.query('Orders', 'name0', 0) ?? 0).toBeLessThanOrEqual(this.committed);
      await cluster.until(`${node.name} is repaired`, 1000, () => store.damage.ranges.length === 0);
    }
  }
}

it.each(Object.keys(KINDS))('damage to %s on one replica loses nothing, and needs no operator', async (name) => {
  allowErrorLogs(/corrupt|missing and must be restored|gap in consume queue|metadata file is damaged/);
  const trial = new Trial(await Group.start(KEYS, { brokers: 3 }));
  await trial.group.createTopic('Orders');
  for (let round = 0; round < 2; round++) await trial.work();
  const combinations = Object.keys(DAMAGES).flatMap((how) => SITUATIONS.map((situation) => ({ how, situation })));
  const shift = 3 * Object.keys(KINDS).indexOf(name);
  for (const { how, situation } of combinations.filter((_, at) => IS_DEEP || (at + shift) % 10 === 0)) {
    // Deleting the identity is how an operator asks for a new one. Only an operator can replace the last member.
    if (name === 'the identity' && how === 'deletion' && situation === 'stopped master') continue;
    await trial.run(KINDS[name]!, DAMAGES[how]!, situation).catch((error: Error) => {
      throw new Error(`${how} on a ${situation}: ${error.message}`, { cause: error });
    });
  }
  expect([...trial.unknown]).toEqual([]);
});
