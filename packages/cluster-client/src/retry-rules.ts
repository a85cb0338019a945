import { codeOf } from '@batonmq/host';
import type { RequestDeclaration } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { limitOf } from '@batonmq/remoting/internals';

/** Whether a response comes from a broker that is not, or not yet, master (broker.md 21.2). */
export const isNotMaster = (type: RequestDeclaration | undefined, response: RemotingCommand): boolean =>
  response.code === ResponseCode.SYSTEM_BUSY
    ? limitOf(response) === undefined
    : response.code === ResponseCode.SERVICE_NOT_AVAILABLE || response.code === type?.notMasterCode;

/** Whether a request may be sent again after an attempt without a response. */
export function mayResend(type: RequestDeclaration | undefined, error: unknown): boolean {
  if (codeOf(error) === 'HEADER_TOO_LARGE' || codeOf(error) === 'FRAME_TOO_LARGE') return false;
  const wasNotSent = codeOf(error) === 'CONNECT_FAILED' || codeOf(error) === 'TOO_MANY_REQUESTS';
  return wasNotSent || (type !== undefined && type.retry !== 'never');
}
