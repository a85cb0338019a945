import type { RemotingCommand } from './command';
import { ResponseCode } from './response-code';

/** @source AuthorizationEvaluator.evaluate */
const NO_RULE_REMARK = 'authorization context is empty.';

/**
 * Translates a denial that means "not supported". Since 5.5.1, a RocketMQ server with authorization denies each request
 * for which it has no rule, even to a Super user, before it finds that it does not know the request. Callers fall back
 * from BatonMQ's own requests only after REQUEST_CODE_NOT_SUPPORTED, and only the remark tells the two denials apart.
 */
export function withUnknownAsUnsupported(response: RemotingCommand): RemotingCommand {
  if (response.code !== ResponseCode.NO_PERMISSION || response.remark !== NO_RULE_REMARK) return response;
  return { ...response, code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, extFields: response.extFields };
}
