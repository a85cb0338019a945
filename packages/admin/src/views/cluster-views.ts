import type { GroupConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import { groupProblemsOf, groupWarningsOf } from '../doctor/checks/consumers';
import { lagWarningsOf } from '../doctor/checks/lag';
import { bySeverity, type Finding } from '../doctor/finding';
import { listGroups, listTopics, type GroupEntry, type TopicEntry } from './catalog';
import { knownLiteBacklogAt } from '../lite-backlog';
import { liteParentOf } from './group-lags';
import { readGroup, type GroupDetail } from './group-detail';
import { collect, stateAfter, type PartialList, type Reachability, type Sources } from './reachability';
import { readTopic, readTopicSizes, type TopicDetail, type TopicSize } from './topic-detail';
import { readTopicGroups, type TopicGroup } from './topic-groups';
import { readTopology, type ServerView, type Topology } from './topology';
import { withNameServers } from '../doctor/with-name-servers';

/**
 * Read models for dashboards, as plain data. A node that does not respond within two seconds is named in the result
 * and does not fail the call.
 */
export class ClusterViews {
  constructor(
    private readonly admin: AdminApis,
    private readonly reach: Reachability,
  ) {}

  /** @param previous the last result; without controllers, only it knows the brokers that have died since */
  topology(previous?: Topology): Promise<Topology> {
    return readTopology(this.admin, this.reach, previous);
  }

  /**
   * The state of proxies, which register nowhere. Any response counts as up, also a rejection.
   * @param addresses `host:port` of their remoting ports
   */
  proxies(addresses: readonly string[]): Promise<ServerView[]> {
    return Promise.all(
      addresses.map((address) =>
        this.reach.promptly(this.admin.nameServers.clusterInfo(address)).then(
          ({ release }) => ({ address, state: 'up' as const, release }),
          (error: unknown) => ({ address, state: stateAfter(error) }),
        ),
      ),
    );
  }

  /** One responding broker of each replica group. */
  sources(): Promise<Sources> {
    return this.reach.sources();
  }

  /** All topics, sorted by name. */
  async topics(): Promise<PartialList<TopicEntry>> {
    return listTopics(this.admin, await this.sources());
  }

  /** One request per topic and replica group. A topic that is gone, or that the user may not read, is left out. */
  async topicSizes(topics: readonly TopicEntry[]): Promise<PartialList<TopicSize>> {
    return readTopicSizes(this.admin, await this.sources(), topics);
  }

  /** @throws ClientError NO_ROUTE */
  async topic(name: string): Promise<TopicDetail> {
    return readTopic(this.admin, await this.reach.sources(name), name);
  }

  /**
   * The given groups of a topic, largest lag first. Two requests per group and replica group.
   * @param isParent whether the topic's type is LITE
   */
  async topicGroups(topic: string, names: readonly string[], isParent = false): Promise<PartialList<TopicGroup>> {
    return readTopicGroups(this.admin, await this.reach.sources(topic), topic, names, isParent);
  }

  /** All consumer groups with their lag, sorted by name. */
  async groups(): Promise<PartialList<GroupEntry>> {
    return listGroups(this.admin, await this.sources());
  }

  /**
   * Counts online consumers, with one request per group and replica group: pass a page of `groups()`, not all.
   * A group is not called offline while a replica group, which may have its members, is missing.
   * @param listed their entries in `groups()`, without which the consumers of a lite group are not counted
   */
  async groupSizes(
    names: readonly string[],
    listed: readonly GroupEntry[] = [],
  ): Promise<PartialList<{ name: string; online: number | undefined }>> {
    const parents = new Map(listed.map(({ name, config }) => [name, liteParentOf(config)]));
    const { items, unreachable } = await collect(await this.sources(), (source) =>
      mapLimited(names, async (name) => {
        const parent = parents.get(name);
        if (parent !== undefined) {
          return { name, ids: (await knownLiteBacklogAt(this.admin, source, name, parent))?.clients };
        }
        const connection = await this.admin.groups.connectionAt(source.address, name);
        return { name, ids: connection?.connectionSet.map(({ clientId }) => clientId) };
      }),
    );
    const clientsOf = (name: string): string[] => items.flatMap((one) => (one.name === name && one.ids) || []);
    const none = unreachable.length === 0 ? 0 : undefined;
    return { items: names.map((name) => ({ name, online: new Set(clientsOf(name)).size || none })), unreachable };
  }

  /**
   * @param previous the last result for this group, to tell for how long its offsets have not moved
   * @param config its entry in `groups()`, without which the lag of a lite group stays unknown
   */
  group(name: string, previous?: GroupDetail, config?: GroupConfig): Promise<GroupDetail> {
    return readGroup(this.admin, this.reach, name, previous, config);
  }

  /** What `admin.doctor` finds in one consumer group. It needs no permission for the rest of the cluster. */
  groupFindings(group: string, detail: GroupDetail): Finding[] {
    return this.located(groupProblemsOf({ ...detail, group, isDisabled: false }).sort(bySeverity));
  }

  /** Like `groupFindings`, for the warnings about the group's members, lag and offsets. */
  groupWarnings(group: string, detail: GroupDetail, config?: GroupConfig): Finding[] {
    const snapshot = { ...detail, group, isDisabled: config?.consumeEnable === false };
    return this.located([...groupWarningsOf(snapshot), ...lagWarningsOf(snapshot)]);
  }

  private located(findings: readonly Finding[]): Finding[] {
    return findings.map((one) => withNameServers(one, this.admin.nameServers.addresses.join(';')));
  }
}
