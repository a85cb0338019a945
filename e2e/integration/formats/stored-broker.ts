import { Admin } from '@batonmq/admin';
import { capabilities, type Broker, type Capability } from '@batonmq/broker';
import { restoreGroup, tieredStorage, type RestoreOptions, type OpenObjectStore } from '@batonmq/broker-tiered';
import { LiteConsumer } from '@batonmq/client';
import { RequestCode, type ExtFields } from '@batonmq/remoting';
import { SimulatedObjectStore } from '@batonmq/simulation';
import type { SimulatedCluster } from '@batonmq/testing';
import { bodiesOf, settle } from '../support/raw-client';
import { Group, type BrokerNode } from '../support/replica-group';
import { copyFromDisk, copyToDisk, type FileSet } from './fixture-files';

/** What a broker leaves behind. */
export interface Stored {
  readonly store: FileSet;
  readonly bucket: FileSet;
}

const ROOT = '/store';
/** The sizes are those of the committed files. */
const KEYS = {
  mappedFileSizeCommitLog: '16384',
  mappedFileSizeConsumeQueue: '200',
  mapperFileSizeBatchConsumeQueue: '460',
  mappedFileSizeTimerLog: '4096',
  maxHashSlotNum: '64',
  maxIndexNum: '256',
  fileReservedTime: '72',
  enableLmq: 'true',
  enableMultiDispatch: 'true',
  recallMessageEnable: 'true',
  minLiteTTl: '1000',
  liteTtlCheckInterval: '2000',
  transactionCheckInterval: '3600000',
  tieredStorageLevel: 'NOT_IN_DISK',
  objectStoreBucket: 'simulated',
  tieredStoreGroupCommitSize: '5000',
  tieredSnapshotInterval: '5000',
  tieredSnapshotSecret: 'not a real secret',
};

/** One simulated broker with every capability, and the requests that write and check the fixture. */
export class StoredBroker {
  readonly admin: Admin;

  private constructor(
    readonly cluster: SimulatedCluster,
    readonly group: Group,
    private readonly installed: readonly Capability[],
  ) {
    this.admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  }

  /** @param stored the files to start on; the clock is then half a minute after their last write */
  static async start(stored?: Stored, keys: Record<string, string> = {}): Promise<StoredBroker> {
    const open: OpenObjectStore = (settings, host) => SimulatedObjectStore.of(cluster.world).open(settings, host);
    const startWallMs = Date.UTC(2026, 0, 1, 0, stored === undefined ? 0 : 2);
    const installed = [...capabilities, tieredStorage(open)];
    // A restored broker has a new identity.
    const controllerProperties = { enableElectUncleanMaster: 'true' };
    const options = { brokers: 1, startWallMs, capabilities: installed, controllerProperties };
    const cluster: SimulatedCluster = Group.cluster({ ...KEYS, ...keys }, options);
    if (stored !== undefined) {
      const { machine } = cluster.brokers[0] as BrokerNode;
      copyToDisk(machine.boot().files, ROOT, stored.store);
      machine.kill();
      for (const [key, bytes] of stored.bucket) SimulatedObjectStore.of(cluster.world).objects.set(key, bytes);
    }
    return new StoredBroker(cluster, await Group.of(cluster), installed);
  }

  get address(): string {
    return this.group.master.address;
  }

  get core(): Broker['core'] {
    return (this.group.master.service as Broker).core;
  }

  run<T>(work: Promise<T>): Promise<T> {
    return settle(this.cluster, work);
  }

  async must(code: number, header: ExtFields, json?: unknown) {
    const response = await this.group.invoke(code, header, JSON.stringify(json));
    if (response.code !== 0) throw new Error(`request ${code} failed with ${response.code}: ${response.remark}`);
    return response;
  }

  async pull(topic: string, queueOffset = 0): Promise<string[]> {
    const queue = { consumerGroup: 'reader', topic, queueId: '0', queueOffset: String(queueOffset), maxMsgNums: '32' };
    const header = { ...queue, sysFlag: '4', commitOffset: '0', subscription: '*', subVersion: '0' };
    return bodiesOf(await this.group.invoke(RequestCode.PULL_MESSAGE, header));
  }

  /** Pops one message. */
  async pop(consumerGroup: string, topic: string, order: boolean, invisibleMs = 120_000): Promise<string[]> {
    const queue = { consumerGroup, topic, queueId: '-1', maxMsgNums: '1', order: String(order) };
    const header = { ...queue, initMode: '0', pollTime: '0', invisibleTime: String(invisibleMs) };
    return bodiesOf(await this.group.invoke(RequestCode.POP_MESSAGE, header));
  }

  /** @returns whether the client has got the lock of the queue of Orders */
  async lock(consumerGroup: string, clientId: string): Promise<boolean> {
    const mqSet = [{ topic: 'Orders', brokerName: 'broker-a', queueId: 0 }];
    const { body } = await this.must(RequestCode.LOCK_BATCH_MQ, {}, { consumerGroup, clientId, mqSet });
    return String(body).includes('Orders');
  }

  /** Consumes what the group `gateway` has not yet consumed of a lite topic. */
  async consumeLite(liteTopic: string): Promise<string[]> {
    const { cluster } = this;
    const bodies: string[] = [];
    const client = { host: cluster.client('gateway'), nameServers: cluster.namesrvAddress };
    const consumer = new LiteConsumer({ ...client, group: 'gateway', topic: 'Replies' }, ({ body }) => {
      bodies.push(String(body));
    });
    await this.run(consumer.start());
    await this.run(consumer.subscribe(liteTopic));
    await cluster.world.run(2000);
    await this.run(consumer.stop());
    return bodies;
  }

  /** Erases the disk, and starts the broker on a store that is restored from these objects. */
  async restoreFrom(objects: FileSet): Promise<void> {
    const { cluster, installed } = this;
    const { master } = this.group;
    const config = this.core.config as RestoreOptions['config'];
    const host = master.machine.boot();
    host.files.removeTree(ROOT);
    const bucket = SimulatedObjectStore.of(cluster.world);
    bucket.objects.clear();
    for (const [key, bytes] of objects) bucket.objects.set(key, bytes);
    await this.run(restoreGroup(host, { config, capabilities: installed, openObjectStore: bucket.open }));
    await this.startAgain(master);
  }

  async restart(): Promise<void> {
    const { master } = this.group;
    await this.run(master.stop());
    await this.startAgain(master);
  }

  /** A killed broker leaves more kinds of files than a stopped one. */
  kill(): Stored {
    const store = copyFromDisk(this.group.master.machine.boot().files, ROOT);
    return { store, bucket: new Map(SimulatedObjectStore.of(this.cluster.world).objects) };
  }

  private startAgain(node: BrokerNode): Promise<void> {
    node.start();
    return this.cluster.until('the broker is master again', 60_000, () => node.service?.role.isMaster === true);
  }
}
