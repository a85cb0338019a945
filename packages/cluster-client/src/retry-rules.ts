import { codeOf } from '@batonmq/host';
import type { RequestDeclaration } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';

/** Whether a response comes from a broker that is not, or not yet, master (broker.md 21.2). */
export const isNotMaster = (type: RequestDeclaration | undefined, code: number): boolean =>
  code === ResponseCode.SYSTEM_BUSY || code === ResponseCode.SERVICE_NOT_AVAILABLE || code === type?.notMasterCode;

/** Whether a request may be sent again after an attempt without a response. */
export function mayResend(type: RequestDeclaration | undefined, error: unknown): boolean {
  if (codeOf(error) === 'HEADER_TOO_LARGE' || codeOf(error) === 'FRAME_TOO_LARGE') return false;
  const wasNotSent = codeOf(error) === 'CONNECT_FAILED' || codeOf(error) === 'TOO_MANY_REQUESTS';
  return wasNotSent || (type !== undefined && type.retry !== 'never');
}
