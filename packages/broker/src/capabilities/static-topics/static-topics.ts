import { brokerConfig, part } from '@batonmq/config';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { commitTopics, masterOnly, whenRegistered } from '../../handlers/topic-requests';
import { dropExpired } from './expired-items';
import { GroupAddresses } from './group-addresses';
import { LogicalQueues } from './logical-queues';
import { toMapping } from './mapping';
import { MappingTable } from './mapping-table';
import { PhysicalQueues } from './physical-queues';

const keys = part(brokerConfig, 'static topics', ['brokerName', 'namesrvAddr', 'forwardTimeout']);

const CLEAN_MS = 300_000;

const declaration = { keys, requests: [Requests.UpdateAndCreateStaticTopic] };

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'store'
  | 'role'
  | 'metadata'
  | 'metadataLog'
  | 'topics'
  | 'removedQueues'
  | 'queueDraining'
  | 'groups'
  | 'offsets'
  | 'offsetChanges'
  | 'slaveCommits'
  | 'remoting'
  | 'config'
  | 'snapshots'
  | 'registration'
  | 'requests'
  | 'queues'
  | 'limits'
  | 'tenants'
  | 'budgets'
  | 'sealedFile'
>;

/**
 * Adds static topics (broker.md 3.9): a fixed number of logical queues that keep their offsets when they migrate
 * between brokers. A queue's leader serves all requests and reads older ranges from the previous brokers.
 * @source TopicQueueMappingManager
 */
export const staticTopics = standardCapability(declaration, (core: Core, settings) => {
  const { host, requests, topics, role } = core;
  const { brokerName } = settings;
  const table = new MappingTable(core, brokerName);
  const addresses = new GroupAddresses(core, () => settings.namesrvAddr);
  core.topics.onDeleted((topic) => addresses.invalidate(topic));
  const timeout = (): number => settings.forwardTimeout;
  const physical = new PhysicalQueues({ ...core, addresses, brokerName, timeout });

  requests.handle(Requests.UpdateAndCreateStaticTopic, ({ header: { topic, force, ...header }, body, request }) =>
    whenRegistered(
      core,
      core.budgets.holding(request, async () => {
        const wanted = toMapping(body);
        if (wanted.topic !== topic) {
          throw new RequestRejected(
            ResponseCode.INVALID_PARAMETER,
            `a mapping of "${wanted.topic}" for the topic ${topic}`,
          );
        }
        await addresses.checkMoves(table.get(topic), wanted);

        masterOnly(role);
        const mapping = table.update(wanted, force === true, core.limits.of(request).user);
        const attributes = { ...topics.get(topic)?.attributes };
        const topicFilterType = header.topicFilterType ?? 'SINGLE_TAG';
        return commitTopics(core, request, [{ ...header, topicName: topic, topicFilterType, attributes }], [mapping]);
      }),
    ),
  );
  requests.handleMatching(new LogicalQueues(core, table, physical).find);
  topics.extensions.push({
    all: () => table.details(),
    one: (topic) => ({ mappingDetail: table.get(topic) }),
    registered: (names) => ({ topicQueueMappingInfoMap: table.infos(names) }),
    digest: () => table.digest,
    movesQueues: (topic) => table.get(topic) !== undefined,
  });

  return {
    lead: (_epoch, scope) => {
      scope.timers.every(CLEAN_MS, () =>
        scope.spawn('clean up queue mappings', () =>
          dropExpired(table, physical, core.limits.of(), scope, () => yieldToEventLoop(host.timers)),
        ),
      );
    },
  };
});
