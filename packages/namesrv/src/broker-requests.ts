import type { Host } from '@batonmq/host';
import type { Steps } from '@batonmq/host/internals';
import { Requests, NO_TOPICS } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type Incoming,
  type RequestRouter,
  type Response,
  type RequestHeader,
} from '@batonmq/remoting';
import { sameVersion, toVersion } from '@batonmq/message';
import type { AwaitedMasters } from './awaited-masters';
import { callerOf } from './caller';
import { ORDER_TOPIC_CONFIG, type KvConfig } from './kv-config';
import { readRegistrationBody, readTopic } from './registration-body';
import { MASTER_ID, type Registration, type TopicDelta, type TopicTableRegistration } from './registration';
import type { RegisteredBroker } from './broker-group';
import type { RegistrationQueue } from './registration-queue';
import type { RouteTable } from './route-table';
import type { RuntimeConfig } from './runtime-config';

export interface BrokerRequestDeps {
  readonly host: Pick<Host, 'clock' | 'checksums' | 'compression' | 'log'>;
  readonly table: RouteTable;
  readonly awaited: AwaitedMasters;
  readonly registrations: RegistrationQueue;
  readonly kv: KvConfig;
  readonly config: RuntimeConfig;
}

const OK: Response = { code: ResponseCode.SUCCESS };

/** Registers the handlers that modify the route table: broker registration, heartbeats and admin changes. */
export function handleBrokerRequests(router: RequestRouter, deps: BrokerRequestDeps): void {
  const { host, table } = deps;
  router.handle(Requests.RegisterBroker, (incoming) =>
    deps.registrations.enqueue(incoming.header.brokerName, registerBroker(deps, incoming), () => !incoming.peer.closed),
  );

  router.handle(Requests.UnregisterBroker, ({ header, peer }) => {
    const who = header;
    const result = table.unregister(who, callerOf(peer), host.clock.monotonicMs());
    if (result === 'untrusted') {
      host.log.warn({ ...who, peer: peer.remote }, 'unregistration rejected: not sent on the connection of the broker');
      return { code: ResponseCode.NO_PERMISSION, remark: 'only the broker itself can unregister' };
    }
    host.log.info({ ...who, known: result === 'removed' }, 'broker unregistered');
    return OK;
  });

  router.handle(Requests.QueryDataVersion, (incoming) => queryDataVersion(deps, incoming));
  router.handle(Requests.BrokerHeartbeat, ({ header: { clusterName, brokerAddr }, peer }) => {
    table.recordHeartbeat(clusterName, brokerAddr, callerOf(peer), host.clock.monotonicMs());
    return OK;
  });

  router.handle(Requests.WipeWritePermOfBroker, ({ header: { brokerName }, reply }) => {
    const wipeTopicCount = table.setWritable(brokerName, false);
    host.log.info({ brokerName, wipeTopicCount }, 'write permission revoked');
    return reply({ topicCount: wipeTopicCount });
  });

  router.handle(Requests.AddWritePermOfBroker, ({ header: { brokerName }, reply }) => {
    const addTopicCount = table.setWritable(brokerName, true);
    host.log.info({ brokerName, addTopicCount }, 'write permission granted');
    return reply({ topicCount: addTopicCount });
  });

  router.handle(Requests.DeleteTopicInNamesrv, ({ header: { topic, clusterName } }) => {
    table.deleteTopic(topic, clusterName === '' ? undefined : clusterName);
    host.log.info({ topic, clusterName }, 'topic deleted');
    return OK;
  });

  router.handle(Requests.RegisterTopicInNamesrv, ({ header: { topic }, body }) => {
    table.registerTopic(
      topic,
      body.queueDatas.map((one) => ({ brokerName: one.brokerName, queue: readTopic(topic, one) })),
    );
    return OK;
  });
}

function* registerBroker(
  deps: BrokerRequestDeps,
  incoming: Incoming<typeof Requests.RegisterBroker>,
): Steps<Response | Promise<Response>> {
  const { request, peer } = incoming;
  const { host, table, config } = deps;
  const registration = yield* readRegistration(deps, incoming);
  const { brokerName, brokerId, brokerAddr, clusterName } = registration;

  const holder = table.group(brokerName)?.members.get(brokerId)?.address;
  const result = yield* table.register(registration, callerOf(peer), host.clock.monotonicMs(), {
    deleteUnnamedTopics: config.values.deleteTopicWithBrokerRegistration,
  });

  switch (result.outcome) {
    case 'single-topic':
      return { code: ResponseCode.SYSTEM_ERROR, remark: 'register broker failed' };
    case 'untrusted':
      host.log.warn(
        { clusterName, brokerName, brokerId, brokerAddr, peer: peer.remote, reason: result.why },
        'registration rejected: untrusted sender or epoch',
      );
      return { code: ResponseCode.NO_PERMISSION, remark: `registration rejected: ${result.why}` };
    case 'outdated':
      host.log.warn(
        { clusterName, brokerName, brokerId, brokerAddr, holder, epoch: registration.table.version.stateVersion },
        'registration ignored: another broker has this id under a higher epoch',
      );
      return OK;
    case 'second-master':
      host.log.warn(
        { clusterName, brokerName, brokerAddr, holder },
        'registration ignored: another running master has this brokerName; stop one of them',
      );
      return OK;
    case 'registered': {
      if (holder !== brokerAddr) {
        const { topics } = registration.table;
        host.log.info(
          { clusterName, brokerName, brokerId, brokerAddr, before: holder, topics: topics.length },
          'broker registered',
        );
      }
      if (brokerId === MASTER_ID) {
        deps.awaited.registered(brokerName);
      } else if (request.language === 'JAVA' && isMasterPending(result.master, registration)) {
        return respondWithNextMaster(deps, brokerName);
      }
      return registrationResponse(deps, result.master, registration.delta && table.group(brokerName)?.topicsVersion);
    }
    default:
      return result satisfies never;
  }
}

/** Whether the master of the slave's epoch has yet to register. Always false without controllers (epoch 0). */
function isMasterPending(master: RegisteredBroker | undefined, slave: Registration): boolean {
  return slave.table.version.stateVersion > (master?.version.stateVersion ?? 0);
}

async function respondWithNextMaster(deps: BrokerRequestDeps, brokerName: string): Promise<Response> {
  await deps.awaited.next(brokerName);
  return registrationResponse(deps, deps.table.group(brokerName)?.members.get(MASTER_ID));
}

function registrationResponse(
  { kv, config }: BrokerRequestDeps,
  master: { readonly haAddress: string; readonly address: string } | undefined,
  topicsVersion?: string,
): Response {
  const orderConfig = config.values.returnOrderTopicConfigToBroker ? kv.namespace(ORDER_TOPIC_CONFIG) : undefined;
  return Requests.RegisterBroker.reply(
    { haServerAddr: master?.haAddress, masterAddr: master?.address, topicsUpTo: topicsVersion },
    orderConfig && { table: Object.fromEntries(orderConfig) },
  );
}

function* readRegistration(
  { host }: BrokerRequestDeps,
  { header: fields, request }: Incoming<typeof Requests.RegisterBroker>,
): Steps<Registration> {
  checkBody(host, request.body, fields.bodyCrc32 ?? 0);
  const form = { compressed: fields.compressed, version: request.version, wallMs: host.clock.wallMs() };
  const table: TopicTableRegistration = yield* readRegistrationBody(request.body, form, host.compression);
  return {
    clusterName: fields.clusterName,
    brokerName: fields.brokerName,
    brokerAddr: fields.brokerAddr,
    brokerId: fields.brokerId,
    haServerAddr: fields.haServerAddr ?? '',
    heartbeatTimeoutMs: fields.heartbeatTimeoutMillis,
    enableActingMaster: fields.enableActingMaster,
    zoneName: fields.zoneName,
    table,
    delta: deltaOf(fields),
  };
}

function deltaOf({
  topicsSince: since,
  topicsUpTo: upTo,
  topicsMore: more = false,
}: RequestHeader<typeof Requests.RegisterBroker>): TopicDelta | undefined {
  return since === undefined || upTo === undefined ? undefined : { since, upTo, more };
}

/** A checksum of 0 disables the check, even if it is the body's real checksum. */
function checkBody({ checksums }: Pick<Host, 'checksums'>, body: Buffer | undefined, expected: number): void {
  if (expected === 0) return;
  const found = body === undefined ? 0 : checksums.crc32(body) & 0x7fffffff;
  if (found !== expected) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'crc32 not match');
}

function queryDataVersion(
  { host, table }: BrokerRequestDeps,
  { header, body, peer, reply }: Incoming<typeof Requests.QueryDataVersion>,
): Response {
  const { clusterName, brokerName, brokerAddr } = header;
  const known = table.recordHeartbeat(clusterName ?? '', brokerAddr, callerOf(peer), host.clock.monotonicMs());
  const requested = body && toVersion(body, host.clock.wallMs());
  const changed = known === undefined || requested === undefined || !sameVersion(known, requested);
  const topicsUpTo =
    header.topicsUpTo === undefined ? undefined : (table.group(brokerName)?.topicsVersion ?? NO_TOPICS);
  return reply({ changed, topicsUpTo }, known);
}
