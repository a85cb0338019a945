import type { Limits } from '@batonmq/host';
import type { LimitName } from '@batonmq/host/internals';
import type { RemotingCommand } from './command';
import { RequestRejected } from './errors';
import { ResponseCode } from './response-code';

/** The response field that tells a limit from the SYSTEM_BUSY of a broker that is not master. */
const LIMIT = 'batonLimit';

/** Rejects a request because of a limit. Creating one counts and logs the rejection; see `Limits.reached`. */
export class LimitExceeded extends RequestRejected {
  /** @param responseCode for the limits to which RocketMQ gives a code of their own */
  constructor(
    limits: Limits,
    limit: LimitName,
    user: string | undefined,
    reason: string,
    responseCode: number = ResponseCode.SYSTEM_BUSY,
  ) {
    super(responseCode, limits.reached(limit, user, reason), { [LIMIT]: limit });
  }
}

/** The name of the limit for which a request got SYSTEM_BUSY, if any. */
export const limitOf = (response: RemotingCommand): string | undefined =>
  response.code === ResponseCode.SYSTEM_BUSY ? response.extFields[LIMIT]?.toString() : undefined;
