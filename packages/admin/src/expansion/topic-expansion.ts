import { RETRY_PREFIX } from '@batonmq/message';
import type { TopicConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { AdminRpc } from '../admin-rpc';
import { routedBrokers, type BrokerLocation } from '../cluster';
import { coverageOf, type ClusterCoverage } from '../cluster-coverage';
import { mapLimited } from '../concurrency';
import { isDenied } from '../errors';
import { remainingStep, type Destination } from './remaining-steps';
import { startOffsets } from './start-offsets';
import { readersOf, type FindGroup, type Reader, type TopicReaders } from './topic-readers';

const WRITE = 2;
const READ_WRITE = 6;

type Settings = Pick<TopicConfig, 'topicName'> & { readonly perm?: number };

/**
 * One change of topics, which may bring them to further replica groups of their cluster. A consumer group without
 * offsets counts as new there, and may start at the end. So each such master gets, in this order:
 * 1. the topic's consumer groups that it lacks, before a consumer creates them with the default settings;
 * 2. the topic, closed to producers;
 * 3. the groups' start offsets;
 * 4. the topic's real permission. That change is confirmed only when the replicas also have the offsets.
 *
 * A failure of step 1 or 3 does not stop the change: a topic's owner need not have rights on the groups that read it.
 * @internal
 */
export class TopicExpansion {
  /** What could not be done, each with the commands that complete it. */
  readonly remaining: string[] = [];
  /** Like `remaining`, for steps that may be unnecessary. */
  readonly warnings: string[] = [];
  // Each of these is read once, so that the masters of one change do not take each other for earlier holders.
  private readonly routes = new Map<string, Promise<BrokerLocation[]>>();
  private readonly readers = new Map<string, Promise<TopicReaders>>();
  private readonly coverages = new Map<string, Promise<ClusterCoverage>>();
  private readonly finders = new Map<string, ReturnType<AdminApis['groups']['configFinder']>>();

  constructor(
    private readonly admin: AdminApis,
    private readonly rpc: AdminRpc,
  ) {}

  /**
   * Creates or changes topics at one master.
   * @param save writes the given settings there
   * @throws the errors of `save`; others, before any topic has changed, if the master or the name servers fail
   */
  async apply<T extends Settings>(
    master: BrokerLocation,
    topics: readonly T[],
    save: (topics: T[]) => Promise<unknown>,
  ): Promise<void> {
    const { address } = master;
    const prepared = await mapLimited(topics, async (wanted) => {
      const to = { topic: wanted.topicName, address };
      const perm = wanted.perm ?? READ_WRITE;
      return { to, wanted, perm, groups: await this.prepare(master, to, perm) };
    });
    const expanding = prepared.filter(({ groups }) => groups.length > 0);
    try {
      await save(
        prepared.map(({ wanted, perm, groups }) => (groups.length > 0 ? { ...wanted, perm: perm & ~WRITE } : wanted)),
      );
    } finally {
      // Topics may exist even after a failure, and must not stay closed.
      await mapLimited(expanding, ({ to, groups, perm }) => this.complete(to, groups, perm));
    }
  }

  /**
   * The topic's `message.type` in the rest of the master's cluster. A proxy takes it from any broker, so one without
   * it would make FIFO sends fail. Undefined also if no broker can be asked, which `apply` reports.
   */
  async messageTypeOf(master: BrokerLocation, topic: string): Promise<string | undefined> {
    try {
      const { holders } = await this.holdersOf(master, topic);
      const { attributes } = await Promise.any(holders.map(({ address }) => this.admin.topics.config(address, topic)));
      return attributes?.['message.type'];
    } catch {
      return undefined;
    }
  }

  /** Gives the groups that read a topic elsewhere in the cluster, but not yet at this master, their offsets there. */
  async startReaders(master: BrokerLocation, config: TopicConfig): Promise<void> {
    const to = { topic: config.topicName, address: master.address };
    if (to.topic.startsWith(RETRY_PREFIX)) return;
    try {
      const { holders } = await this.holdersOf(master, to.topic);
      const others = holders.filter(({ brokerName }) => brokerName !== master.brokerName);
      if (others.length === 0) return;
      const started = await this.admin.topics.groupsAt(to.address, to.topic);
      const { readers, unreadable, failures } = await readersOf(this.admin, this.findGroup, to.topic, others);
      for (const reader of readers) {
        if (!reader.needsOffsets || started.includes(reader.config.groupName)) continue;
        await this.copyGroup(to, reader);
        await startOffsets(this.rpc, to.address, reader.config.groupName, config);
      }
      for (const error of failures) this.warnings.push(remainingStep.unknownGroups(to, error));
      for (const [group, error] of unreadable) {
        if (!started.includes(group)) this.warnings.push(remainingStep.group(to, group, error));
      }
    } catch (error) {
      this.warnings.push(remainingStep.unknownGroups(to, error));
    }
  }

  /** Step 1. @returns the groups that need start offsets */
  private async prepare(master: BrokerLocation, to: Destination, perm: number): Promise<string[]> {
    const readers = await this.newReaders(master, to, perm).catch((error: unknown) => {
      // Nothing has changed yet, so after any other failure the change can simply be repeated.
      if (!isDenied(error)) throw error;
      this.warnings.push(remainingStep.unknownGroups(to, error));
      return [];
    });
    const groups = await mapLimited(readers, async (reader) => {
      const { groupName } = reader.config;
      try {
        await this.copyGroup(to, reader);
        return reader.needsOffsets ? [groupName] : [];
      } catch (error) {
        this.remaining.push(remainingStep.group(to, groupName, error));
        return [];
      }
    });
    return groups.flat();
  }

  /** The topic's groups in the rest of the cluster; none if the master uses the topic already. */
  private async newReaders(master: BrokerLocation, to: Destination, perm: number): Promise<readonly Reader[]> {
    const { admin, rpc } = this;
    const { topic, address } = to;
    // Retry topics are read from their start anyway.
    if (topic.startsWith(RETRY_PREFIX)) return [];
    const existing = await admin.topics.findConfig(address, topic);
    if (existing !== undefined && (await this.isInUse(to, existing))) return [];

    const { cluster, holders } = await this.holdersOf(master, topic);
    if (cluster === undefined) return [];
    const { missed, inventory } = await this.coverages.getOrInsertComputed(cluster, () => coverageOf(rpc, cluster));
    if (inventory.kind === 'failed') {
      this.warnings.push(remainingStep.unknownGroups(to, `if a replica group is stopped; ${inventory.problem}`));
    }
    const unasked = missed.filter((name) => !holders.some(({ brokerName }) => brokerName === name));
    if (unasked.length > 0) {
      this.warnings.push(remainingStep.unknownGroups(to, `if they read it at the stopped ${unasked.join(', ')}`));
    }
    const found = await this.readers.getOrInsertComputed(`${cluster} ${topic}`, () =>
      readersOf(admin, this.findGroup, topic, holders),
    );
    for (const error of found.failures) this.remaining.push(remainingStep.unknownGroups(to, error));

    const started = existing === undefined ? [] : await admin.topics.groupsAt(address, topic);
    const unreadable = [...found.unreadable].filter(([group]) => !started.includes(group));
    for (const [group, error] of unreadable) this.remaining.push(remainingStep.group(to, group, error));
    const readers = found.readers.filter(({ config }) => !started.includes(config.groupName));
    if (existing !== undefined && readers.length > 0 && (perm & WRITE) === 0) {
      this.warnings.push(remainingStep.open(to, READ_WRITE, 'if an earlier change was interrupted'));
    }
    return readers;
  }

  /** A topic that is closed to producers and has never had a message may be left from an interrupted change. */
  private async isInUse({ address, topic }: Destination, config: TopicConfig): Promise<boolean> {
    if ((config.perm & WRITE) !== 0) return true;
    const { queues } = await this.admin.topics.statusAt(address, topic);
    return queues.some(({ maxOffset }) => maxOffset > 0);
  }

  /** The brokers of the master's cluster that have the topic. The cluster may stay unknown only if no broker has it. */
  private async holdersOf(master: BrokerLocation, topic: string) {
    const routed = await this.routes.getOrInsertComputed(topic, () => routedBrokers(this.rpc, topic));
    const cluster = await this.admin.topics.clusterOf(master).catch((error: unknown): undefined => {
      if (routed.length > 0) throw error;
    });
    return { cluster, holders: routed.filter((one) => one.cluster === cluster) };
  }

  private async copyGroup(to: Destination, { config }: Reader): Promise<void> {
    const existing = await this.findGroup(to.address, config.groupName);
    if (existing === undefined) {
      // In a request, attributes are a list of changes.
      const added = Object.entries(config.attributes ?? {}).map(([name, value]) => [`+${name}`, value] as const);
      await this.admin.groups.save(to.address, { ...config, attributes: Object.fromEntries(added) });
    } else if (config.consumeMessageOrderly && !existing.consumeMessageOrderly) {
      this.warnings.push(remainingStep.order(to, config.groupName));
    }
  }

  /** Steps 3 and 4, if the topic was created. */
  private async complete(to: Destination, groups: readonly string[], perm: number): Promise<void> {
    const { topics } = this.admin;
    const unstarted = new Map<string, unknown>();
    try {
      const config = await topics.findConfig(to.address, to.topic);
      if (config === undefined) return;
      await mapLimited(groups, (group) =>
        startOffsets(this.rpc, to.address, group, config).catch((error: unknown) => unstarted.set(group, error)),
      );
      await topics.save(to.address, { ...config, attributes: undefined, perm });
      for (const [group, error] of unstarted) this.remaining.push(remainingStep.offsets(to, group, error));
    } catch (error) {
      for (const group of groups) this.remaining.push(remainingStep.offsets(to, group, error));
      this.remaining.push(remainingStep.open(to, perm, error));
    }
  }

  private readonly findGroup: FindGroup = (address, group) =>
    this.finders.getOrInsertComputed(address, () => this.admin.groups.configFinder(address))(group);
}
