import type { Diagnostics } from '@batonmq/host';
import { RETRY_PREFIX, groupNameProblem, isSystemTopic, topicNameProblem } from '@batonmq/message';
import { ResponseCode, type RemotingCommand, type RequestRouter } from '@batonmq/remoting';
import type { RequestDeclaration } from './define-request';
import { pullRequests, replyRequests, sendRequests } from './families';
import { resourceNames } from './permissions';
import { CheckClientConfig, Heartbeat } from './requests/clients';
import { LiteSubscriptionCtl, PopLiteMessage } from './requests/lite';
import { GetRouteInfoByTopic } from './requests/namesrv';
import { QueryConsumerOffset, UpdateConsumerOffset } from './requests/offsets';
import {
  AckMessage,
  BatchAckMessage,
  ChangeMessageInvisibleTime,
  Notification,
  PopMessage,
  QueryAssignment,
} from './requests/pop';
import { ConsumerSendMsgBack, LockBatchMq } from './requests/pull';
import { EndTransaction, RecallMessage } from './requests/send';

type Watched = Pick<RequestDeclaration, 'code' | 'name' | 'permissions' | 'topicOf'>;

/** What applications depend on. Tools show their errors to the operator, and servers log theirs. */
const WATCHED: readonly Watched[] = [
  ...sendRequests,
  ...replyRequests,
  ...pullRequests,
  AckMessage,
  BatchAckMessage,
  ChangeMessageInvisibleTime,
  CheckClientConfig,
  ConsumerSendMsgBack,
  EndTransaction,
  GetRouteInfoByTopic,
  Heartbeat,
  LiteSubscriptionCtl,
  LockBatchMq,
  Notification,
  PopLiteMessage,
  PopMessage,
  QueryAssignment,
  QueryConsumerOffset,
  RecallMessage,
  UpdateConsumerOffset,
];
const WATCHED_BY_CODE = new Map(WATCHED.map((type) => [type.code, type]));
const CODE_NAMES = new Map<number, string>(Object.entries(ResponseCode).map(([name, code]) => [code, name]));

/** Answers that a healthy client gets all the time, such as "no new message". */
const ROUTINE = new Set<number>([
  ResponseCode.PULL_NOT_FOUND,
  ResponseCode.PULL_RETRY_IMMEDIATELY,
  ResponseCode.PULL_OFFSET_MOVED,
  ResponseCode.POLLING_TIMEOUT,
  ResponseCode.QUERY_NOT_FOUND,
  ResponseCode.GO_AWAY,
]);
/** Answers that clients also get during a failover, a restart or a burst. */
const TRANSIENT = new Set<number>([
  ResponseCode.SYSTEM_ERROR,
  ResponseCode.SYSTEM_BUSY,
  ResponseCode.SERVICE_NOT_AVAILABLE,
  ResponseCode.SLAVE_NOT_AVAILABLE,
  ResponseCode.FLUSH_DISK_TIMEOUT,
  ResponseCode.FLUSH_SLAVE_TIMEOUT,
  ResponseCode.SUBSCRIPTION_NOT_EXIST,
  ResponseCode.SUBSCRIPTION_NOT_LATEST,
  ResponseCode.NO_MESSAGE,
  ResponseCode.NOT_LEADER_FOR_QUEUE,
]);
/** The sender may not be authenticated, so a larger body is not parsed for its names. */
const MAX_PARSED_BYTES = 4096;

/**
 * Counts the requests of applications that a server rejects, for `mqadmin doctor`. A success costs nothing.
 * @param isSettled whether the server knows that it is not in a failover, so that a SYSTEM_ERROR has another cause
 */
export function watchRejections(
  router: RequestRouter,
  { rejections }: Pick<Diagnostics, 'rejections'>,
  isSettled = (): boolean => false,
): void {
  router.onUnsuccessful = (request, responseCode) => {
    const type = ROUTINE.has(responseCode) ? undefined : WATCHED_BY_CODE.get(request.code);
    if (type === undefined) return;
    const topic = type.topicOf(request) ?? onlyName(type, request, 'Topic');
    if (type === GetRouteInfoByTopic && isOptionalTopic(topic ?? '')) return;
    const names = validNames(topic, onlyName(type, request, 'Group'));
    // Any replica can check a filter, so no failover explains that error.
    const isLasting = type === CheckClientConfig || (responseCode === ResponseCode.SYSTEM_ERROR && isSettled());
    const isTransient = TRANSIENT.has(responseCode) && !isLasting;
    rejections.add({ request: type.name, code: CODE_NAMES.get(responseCode) ?? 'UNKNOWN', ...names }, isTransient);
  };
}

/** Leaves out a name that is not valid, because it could be any text. */
export const validNames = (topic: string | undefined, group: string | undefined) => ({
  topic: topic !== undefined && topicNameProblem(topic) === undefined ? topic : undefined,
  group: group !== undefined && groupNameProblem(group) === undefined ? group : undefined,
});

/** Clients keep asking for retry topics, the template topic and the trace topic, whether or not they exist. */
const isOptionalTopic = (topic: string): boolean => topic.startsWith('%') || isSystemTopic(topic);

/** The topic or group that a request names. If it names several, the response does not say which was at fault. */
function onlyName({ permissions }: Watched, request: RemotingCommand, on: 'Topic' | 'Group'): string | undefined {
  const { source, isAnyCase } = (typeof permissions === 'string' ? [] : permissions).find((one) => one.on === on) ?? {};
  if (source === undefined) return undefined;
  if (source.startsWith('body.') && (request.body?.length ?? 0) > MAX_PARSED_BYTES) return undefined;
  try {
    const names = resourceNames(request, source, undefined, isAnyCase).filter((name) => !name.startsWith(RETRY_PREFIX));
    return new Set(names).size === 1 ? names[0] : undefined;
  } catch {
    // A malformed body has no names, and its rejection is counted without them.
    return undefined;
  }
}
