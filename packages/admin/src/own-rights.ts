import { responseCodeOf } from '@batonmq/cluster-client';
import { Requests, type GroupConfig, type LagSum, type TopicConfig } from '@batonmq/protocol';
import type { Reply } from '@batonmq/remoting';
import type { AdminApis } from './admin-apis';
import type { AdminRpc } from './admin-rpc';
import { mapLimited } from './concurrency';
import { isDenied, unlessUnsupported } from './errors';
import { lagOf } from './lag';

/** What a user may read: the whole cluster, or only the topics and groups that its policies name. */
export type Scope = 'cluster' | 'own';

/** RocketMQ's brokers do not know these questions, or deny them. */
const unlessRejected = <T>(response: Promise<T>): Promise<T | undefined> =>
  response.catch((error: unknown) => (responseCodeOf(error) === undefined ? Promise.reject(error) : undefined));

/** Questions to one broker that also work for a user who has rights only on some topics and groups. @internal */
export class OwnRights {
  constructor(
    private readonly admin: Pick<AdminApis, 'brokers' | 'topics' | 'groups'>,
    private readonly rpc: AdminRpc,
  ) {}

  /** It is cheap. @throws ClientError REQUEST_FAILED if the broker does not accept the credentials */
  scopeAt(address: string): Promise<Scope> {
    const request = Requests.GetBrokerHaStatus;
    return this.rpc.denials.orNarrower<Scope>(
      'status',
      // RocketMQ 4 checks the signature before it finds that it does not know the request.
      () => unlessUnsupported(this.admin.brokers.haStatus(address)).then(() => 'cluster'),
      async () => {
        const options = { body: { code: request.code, header: {} } };
        const answer = await unlessRejected(
          this.rpc.json(address, 'the rights', Requests.CheckPermission, {}, options),
        );
        return answer && (answer.isAllowed ? 'cluster' : 'own');
      },
    );
  }

  /** The topics that the user may read. */
  topicsAt(address: string): Promise<readonly TopicConfig[]> {
    const narrow = async (): Promise<readonly TopicConfig[] | undefined> => (await this.permittedAt(address))?.topics;
    return this.rpc.denials.orNarrower('topics', () => this.admin.topics.configs(address), narrow);
  }

  /** The consumer groups that the user may read. */
  groupsAt(address: string): Promise<readonly GroupConfig[]> {
    const narrow = async (): Promise<readonly GroupConfig[] | undefined> => (await this.permittedAt(address))?.groups;
    return this.rpc.denials.orNarrower('groups', () => this.admin.groups.configs(address), narrow);
  }

  /** The lag by group and topic. A user who may not read the broker's report asks for each of its own `groups`. */
  lagSumsAt(address: string, groups: readonly GroupConfig[]): Promise<LagSum[]> {
    const narrow = async (): Promise<LagSum[]> =>
      (await mapLimited(groups, ({ groupName }) => this.lagSumsOf(address, groupName))).flat();
    return this.rpc.denials.orNarrower('lags', () => this.admin.brokers.lagSums(address), narrow);
  }

  private async lagSumsOf(address: string, group: string): Promise<LagSum[]> {
    // A user may be allowed to list a group, but not to read it.
    const progress = await this.admin.groups
      .progressAt(address, group)
      .catch((error: unknown) => (isDenied(error) ? undefined : Promise.reject(error)));
    const sums = new Map<string, LagSum>();
    for (const queue of progress?.queues ?? []) {
      const { topic, consumerOffset } = queue;
      const { lag = 0, committed = 0, queues = 0 } = sums.get(topic) ?? {};
      sums.set(topic, {
        group,
        topic,
        lag: lag + lagOf([queue]),
        committed: committed + consumerOffset,
        queues: queues + 1,
      });
    }
    return [...sums.values()];
  }

  private permittedAt(address: string): Promise<Reply<typeof Requests.GetPermittedConfigs>['body'] | undefined> {
    return unlessRejected(this.rpc.json(address, 'the topics and groups', Requests.GetPermittedConfigs, {}));
  }
}
