import { responseCodeOf } from '@batonmq/cluster-client';
import { ResponseCode } from '@batonmq/remoting';

/** Whether a server rejected the signature, or the user lacks a permission. */
export const isDenied = (error: unknown): boolean => responseCodeOf(error) === ResponseCode.NO_PERMISSION;

/**
 * Like {@link isDenied}, but also if a name server or controller does not have the users yet, which is their only
 * reason for this code. A broker also uses it while it restarts.
 */
export const isNotAdmitted = (error: unknown): boolean =>
  isDenied(error) || responseCodeOf(error) === ResponseCode.SERVICE_NOT_AVAILABLE;

/** Whether a server does not know the request, as RocketMQ's do not know BatonMQ's extensions. */
export const isUnsupported = (error: unknown): boolean =>
  responseCodeOf(error) === ResponseCode.REQUEST_CODE_NOT_SUPPORTED;

/**
 * Whether a running broker has failed a request. RocketMQ 4 also denies access in this way. A supervisor's response for
 * a broker that is down has another code.
 */
export const isRejection = (error: unknown): boolean =>
  isUnsupported(error) || responseCodeOf(error) === ResponseCode.SYSTEM_ERROR;

/** Resolves to undefined if the server does not know the request. */
export async function unlessUnsupported<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (isUnsupported(error)) return undefined;
    throw error;
  }
}
