import type { Host } from '@batonmq/host';
import { expiringCertificateMs } from '@batonmq/host/internals';
import { Requests, OWN_RELEASE, diagnosticsField } from '@batonmq/protocol';
import { ResponseCode, type RequestRouter, type Response, type RequestHeader } from '@batonmq/remoting';
import { ORDER_TOPIC_CONFIG, type KvConfig } from './kv-config';
import { routeBody, zoneKey, type RouteView } from './route-responses';
import type { RouteCache } from './route-cache';
import type { RouteTable } from './route-table';
import type { RuntimeConfig } from './runtime-config';
import {
  clusterInfo,
  internalAddresses,
  listResponse,
  systemTopics,
  topicsOfCluster,
  unitTopics,
  type TopicNames,
  type UnitKind,
} from './topic-lists';

export interface QueryRequestDeps {
  readonly host: Pick<Host, 'clock' | 'timers' | 'network' | 'diagnostics'>;
  readonly table: RouteTable;
  readonly kv: KvConfig;
  readonly config: RuntimeConfig;
  readonly cache: RouteCache;
  /** Monotonic. */
  readonly startedMs: () => number;
}

const DISABLED: Response = { code: ResponseCode.SYSTEM_ERROR, remark: 'disable' };
const HELP = 'https://rocketmq.apache.org/docs/bestPractice/06FAQ';

/** Registers the read-only handlers: routes, cluster info and topic lists. */
export function handleQueryRequests(router: RequestRouter, deps: QueryRequestDeps): void {
  const { table, config } = deps;
  const list = (names: TopicNames): Promise<Response> => listResponse(deps.host.timers, names);
  const ifTopicLists = (names: () => TopicNames) => (config.values.enableTopicList ? list(names()) : DISABLED);
  const unitList = (kind: UnitKind) => () => ifTopicLists(() => unitTopics(table, kind));

  router.handle(Requests.GetRouteInfoByTopic, ({ header }) => routeResponse(deps, header));
  router.handle(Requests.GetBrokerClusterInfo, ({ header, reply }) =>
    reply(
      {},
      {
        ...clusterInfo(table),
        ...(header.withInternalAddresses && { internalAddresses: internalAddresses(table) }),
        ...(header.withRelease && OWN_RELEASE),
        ...(header.withDiagnostics && diagnosticsField(deps.host.diagnostics.report())),
        displacedMasters: table.displacedMasters.list(deps.host.clock.monotonicMs()),
        certificateExpiresMs: expiringCertificateMs(deps.host),
      },
    ),
  );
  router.handle(Requests.GetAllTopicListFromNameServer, () =>
    config.values.enableAllTopicList ? list(table.topics.names()) : DISABLED,
  );
  router.handle(Requests.GetTopicsByCluster, ({ header }) =>
    ifTopicLists(() => topicsOfCluster(table, header.cluster)),
  );
  router.handle(Requests.GetSystemTopicListFromNs, ({ reply }) => {
    const [group] = table.allGroups();
    const [broker] = group?.members.values() ?? [];
    return reply({}, { brokerAddr: broker?.address, topicList: systemTopics(table) });
  });
  router.handle(Requests.GetUnitTopicList, unitList('unit'));
  router.handle(Requests.GetHasUnitSubTopicList, unitList('has-unit-subscription'));
  router.handle(Requests.GetHasUnitSubUnunitTopicList, unitList('has-unit-subscription-without-unit'));
  router.handle(Requests.GetBrokerMemberGroup, ({ header: { clusterName, brokerName }, reply }) => {
    const brokerAddrs = table.group(brokerName)?.addresses() ?? {};
    return reply({}, { brokerMemberGroup: { brokerAddrs, brokerName, cluster: clusterName } });
  });
}

function routeResponse(
  deps: QueryRequestDeps,
  { topic, zoneMode, zoneName }: RequestHeader<typeof Requests.GetRouteInfoByTopic>,
): Response {
  if (!isReady(deps)) return { code: ResponseCode.SYSTEM_ERROR, remark: 'name server not ready' };

  const zone = zoneMode && zoneName?.trim() ? zoneName : undefined;
  const encode = (name: string): Buffer | undefined => routeBody(deps.table, name, { ...viewOf(deps, name), zone });
  const response = deps.cache.get(topic, zone && zoneKey(deps.table, topic, zone), encode);
  return (
    response ?? {
      code: ResponseCode.TOPIC_NOT_EXIST,
      remark: `No topic route info in name server for the topic: ${topic}\nSee ${HELP} for further details.`,
    }
  );
}

/** The tables are empty after startup, so needWaitForService rejects route queries for a while. */
function isReady({ host, config, startedMs }: QueryRequestDeps): boolean {
  const { needWaitForService, waitSecondsForService } = config.values;
  return !needWaitForService || host.clock.monotonicMs() - startedMs() >= waitSecondsForService * 1000;
}

function viewOf({ kv, config }: QueryRequestDeps, topic: string): RouteView {
  return {
    actingMaster: config.values.supportActingMaster,
    orderTopicConf: config.values.orderMessageEnable ? kv.get(ORDER_TOPIC_CONFIG, topic) : undefined,
  };
}
