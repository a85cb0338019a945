import { Admin, isDenied, type GroupConfig, type Topology } from '@batonmq/admin';
import type { GroupDetail } from '@batonmq/admin/internals';
import type { Message, SendReceipt } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { ClusterAccess } from '../options';
import { Standing } from '../security/standing';
import { Cached } from './cached';
import { ClusterProducer } from './cluster-producer';
import { CommitRates } from './commit-rates';
import { Health } from './health';
import { History, MAX_SAMPLES, SAMPLE_INTERVAL_MS } from './history';
import { TopicWatch, type TopicReading, type TopicSample } from './topic-watch';

const LISTS = { freshMs: 2000, costFactor: 10 };
const MAX_WATCHED_GROUPS = 100;
const MAX_WATCHED_TOPICS = 10;
const TOPIC_WATCHED_MS = MAX_SAMPLES * SAMPLE_INTERVAL_MS;

/** One user's connections to the cluster and everything read through them. Users share nothing. */
export class Workspace {
  readonly admin: Admin;
  readonly topology = new Cached<Topology>((previous) => this.admin.views.topology(previous), { freshMs: 500 });
  readonly proxies = new Cached(() => this.admin.views.proxies(this.proxyAddresses), { freshMs: 1000 });
  readonly topics = new Cached(() => this.admin.views.topics(), LISTS);
  readonly groups = new Cached(() => this.admin.views.groups(), LISTS);
  readonly health: Health;
  readonly standing: Standing;
  /** Read only to sort by size or rate, because it takes one request per topic. */
  readonly topicSizes = new Cached(async () => this.admin.views.topicSizes((await this.topics.get()).items), LISTS);
  readonly history = new History();
  readonly commitRates = new CommitRates();
  private readonly watched = new LRUCache<string, Cached<GroupDetail>>({ max: MAX_WATCHED_GROUPS });
  /** Least recently viewed first. */
  private readonly watchedTopics = new Map<string, { watch: TopicWatch; viewedMs: number }>();
  private readonly sampler = setInterval(() => void this.sample(), SAMPLE_INTERVAL_MS).unref();

  /** @param onRevoked called when the brokers no longer accept the credentials */
  constructor(
    private readonly cluster: ClusterAccess,
    private readonly proxyAddresses: readonly string[] = [],
    onRevoked: () => void = () => {},
  ) {
    this.admin = new Admin({ ...cluster, log: silentLog });
    this.health = new Health(this.admin, this.topology, proxyAddresses);
    this.standing = new Standing(this.admin, onRevoked);
    void this.sample();
  }

  /** The account that signs the requests. */
  get user(): string | undefined {
    const { credentials } = this.cluster;
    return (typeof credentials === 'function' ? credentials() : credentials)?.accessKey;
  }

  /** False for a team, which has rights only on its own topics and groups. */
  get seesCluster(): boolean {
    return this.standing.scope === 'cluster';
  }

  /** Leaves out the consumer groups of other teams. */
  async ownGroups<T>(items: readonly T[], nameOf: (item: T) => string): Promise<readonly T[]> {
    if (this.seesCluster) return items;
    const own = new Set((await this.groups.get()).items.map(({ name }) => name));
    return items.filter((item) => own.has(nameOf(item)));
  }

  /** Undefined if the group is not listed, or the user may not list the groups. */
  async groupConfig(name: string): Promise<GroupConfig | undefined> {
    const list = await this.groups
      .get()
      .catch((error: unknown) => (isDenied(error) ? undefined : Promise.reject(error)));
    return list?.items.find((one) => one.name === name)?.config;
  }

  group(name: string): Promise<GroupDetail> {
    const read = async (last?: GroupDetail): Promise<GroupDetail> =>
      this.admin.views.group(name, last, await this.groupConfig(name));
    const cached = this.watched.get(name) ?? new Cached(read, { freshMs: 500 });
    this.watched.set(name, cached);
    return cached.get();
  }

  /** Reads a topic, and samples it for the next hour. */
  async topic(name: string): Promise<TopicReading & { samples: readonly TopicSample[] }> {
    const watch =
      this.watchedTopics.get(name)?.watch ?? new TopicWatch(this.admin, name, (names) => this.ownGroups(names, String));
    const reading = await watch.current.get();
    if (watch.samples.length === 0) watch.add(reading);
    this.watchedTopics.delete(name);
    this.watchedTopics.set(name, { watch, viewedMs: performance.now() });
    const [oldest = ''] = this.watchedTopics.keys();
    if (this.watchedTopics.size > MAX_WATCHED_TOPICS) this.watchedTopics.delete(oldest);
    return { ...reading, samples: watch.samples };
  }

  async send(message: Message, trace: boolean): Promise<SendReceipt> {
    const { controllers: _unused, cluster, ...access } = this.cluster;
    const producer = new ClusterProducer(cluster, {
      ...access,
      group: 'TOOLS_PRODUCER',
      trace,
      sendTimeoutMs: 5000,
      log: silentLog,
    });
    return producer.send(message).finally(() => producer.stop());
  }

  /** Call after a change, so that the user sees it at once. */
  invalidate(): void {
    for (const cached of [this.topology, this.topics, this.topicSizes, this.groups, ...this.watched.values()]) {
      cached.invalidate();
    }
    for (const { watch } of this.watchedTopics.values()) watch.current.invalidate();
  }

  stop(): Promise<void> {
    clearInterval(this.sampler);
    return this.admin.stop();
  }

  private sampleTopics(): void {
    for (const [name, { watch, viewedMs }] of this.watchedTopics) {
      if (performance.now() - viewedMs > TOPIC_WATCHED_MS) {
        this.watchedTopics.delete(name);
      } else {
        void watch.current.get().then(
          (reading) => watch.add(reading),
          () => this.missSample(name, watch),
        );
      }
    }
  }

  /** A topic that was deleted is no longer sampled, or `doctor` would report a client that keeps asking for it. */
  private async missSample(name: string, watch: TopicWatch): Promise<void> {
    watch.add(undefined);
    const list = await this.topics.get().catch(() => undefined);
    const isComplete = list !== undefined && list.unreachable.length === 0 && list.items.length > 0;
    if (isComplete && !list.items.some((topic) => topic.name === name)) this.watchedTopics.delete(name);
  }

  private async sample(): Promise<void> {
    if (this.user !== undefined) await this.standing.check();
    this.sampleTopics();
    const [topology, groups] = await Promise.all([
      this.seesCluster ? this.topology.get().catch(() => undefined) : undefined,
      this.groups.get().catch(() => undefined),
    ]);
    this.commitRates.add(performance.now(), groups);
    this.history.add(Date.now(), topology, groups, this.commitRates.rateOf());
  }
}
