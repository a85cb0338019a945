import { BatonError, codeOf, textOf } from '@batonmq/host';
import { RemotingError, ResponseCode, type RemotingCommand, type RequestRejected } from '@batonmq/remoting';
import { Code } from './proto/messaging.gen';

/** Name of a status code in `apache.rocketmq.v2.Code`, such as TOPIC_NOT_FOUND. */
export type StatusName = keyof typeof Code;

/** An error that is returned to the client as a response status. */
export class StatusError extends BatonError<StatusName> {}

export interface WrittenStatus {
  readonly code: number;
  readonly message: string;
}

export const OK: WrittenStatus = { code: Code.OK, message: 'OK' };

/** Whether the request has failed through no fault of its own. Clients retry these. */
export const isServerFault = ({ code }: WrittenStatus): boolean => code >= Code.INTERNAL_ERROR;

/** Maps broker response codes to statuses. Clients retry 5xxxx, so permanent errors must map to 4xxxx. */
const BY_RESPONSE: Readonly<Record<number, StatusName>> = {
  [ResponseCode.SYSTEM_BUSY]: 'TOO_MANY_REQUESTS',
  [ResponseCode.REQUEST_CODE_NOT_SUPPORTED]: 'NOT_IMPLEMENTED',
  [ResponseCode.FLUSH_DISK_TIMEOUT]: 'MASTER_PERSISTENCE_TIMEOUT',
  [ResponseCode.SLAVE_NOT_AVAILABLE]: 'HA_NOT_AVAILABLE',
  [ResponseCode.FLUSH_SLAVE_TIMEOUT]: 'SLAVE_PERSISTENCE_TIMEOUT',
  [ResponseCode.MESSAGE_ILLEGAL]: 'BAD_REQUEST',
  [ResponseCode.NO_PERMISSION]: 'FORBIDDEN',
  [ResponseCode.TOPIC_NOT_EXIST]: 'TOPIC_NOT_FOUND',
  [ResponseCode.SUBSCRIPTION_PARSE_FAILED]: 'ILLEGAL_FILTER_EXPRESSION',
  [ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST]: 'CONSUMER_GROUP_NOT_FOUND',
  [ResponseCode.INVALID_PARAMETER]: 'BAD_REQUEST',
  [ResponseCode.ILLEGAL_OPERATION]: 'BAD_REQUEST',
  [ResponseCode.LMQ_QUOTA_EXCEEDED]: 'LITE_TOPIC_QUOTA_EXCEEDED',
  [ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED]: 'LITE_SUBSCRIPTION_QUOTA_EXCEEDED',
};

/** Converts a broker's error response to a StatusError. */
export function brokerError(response: RemotingCommand, what: string): StatusError {
  const name = BY_RESPONSE[response.code] ?? 'INTERNAL_SERVER_ERROR';
  return new StatusError(
    name,
    `${what}: the broker returned ${response.code}, ${response.remark ?? 'without a reason'}`,
  );
}

/** @source ResponseBuilder */
export function statusOf(error: unknown): WrittenStatus {
  if ((error as Partial<RequestRejected> | undefined)?.responseCode === ResponseCode.SYSTEM_BUSY) {
    return { code: Code.TOO_MANY_REQUESTS, message: textOf(error) };
  }
  const code = codeOf(error);
  // REQUEST_TIMEOUT is also the name of a status (40800), which older clients do not know.
  if (code !== undefined && !(error instanceof RemotingError) && Object.hasOwn(Code, code)) {
    return { code: Code[code as StatusName], message: textOf(error) };
  }
  const isLate = code === 'REQUEST_TIMEOUT' || code === 'CONNECT_FAILED' || code === 'CONNECTION_CLOSED';
  return { code: isLate ? Code.PROXY_TIMEOUT : Code.INTERNAL_SERVER_ERROR, message: textOf(error) };
}

/**
 * Returns the status shared by all entries, or MULTIPLE_RESULTS. An error starts with the name of its code, as in
 * RocketMQ: Java applications can tell some errors apart only by the text.
 */
export function commonStatus(all: readonly WrittenStatus[]): WrittenStatus {
  const [first] = all;
  if (first === undefined) return { code: Code.INTERNAL_SERVER_ERROR, message: 'there is no result' };
  const isShared = all.every(({ code }) => code === first.code);
  const { code, message } = isShared ? first : { code: Code.MULTIPLE_RESULTS, message: 'see each entry' };
  if (code === Code.OK) return first;
  const name = Object.entries(Code).find(([, value]) => value === code)?.[0];
  return { code, message: `${name}: ${message}` };
}
