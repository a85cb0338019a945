import { RequestCode, type RemotingCommand } from '@batonmq/remoting';

/** What producers and consumers begin a connection with, and replicas and controllers do not. */
const APPLICATION_CODES: ReadonlySet<number> = new Set([
  RequestCode.HEART_BEAT,
  RequestCode.SEND_MESSAGE,
  RequestCode.SEND_MESSAGE_V2,
  RequestCode.SEND_BATCH_MESSAGE,
  RequestCode.PULL_MESSAGE,
  RequestCode.LITE_PULL_MESSAGE,
  RequestCode.POP_MESSAGE,
  RequestCode.POP_LITE_MESSAGE,
  RequestCode.NOTIFICATION,
  RequestCode.GET_ROUTEINFO_BY_TOPIC,
]);

/** Whether a request marks its connection as an application's, which may not use the reserved connections. */
export const isFromApplication = ({ code }: RemotingCommand): boolean => APPLICATION_CODES.has(code);
