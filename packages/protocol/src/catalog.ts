import { RemotingError } from '@batonmq/remoting';
import type { RequestDeclaration } from './define-request';
import { sendRequests, variantOf } from './families';
import * as Requests from './requests';

/**
 * The requests that a node knows, by code. Other codes are reserved for super users, and are neither forwarded nor
 * retried.
 */
export type RequestCatalog = ReadonlyMap<number, RequestDeclaration>;

/**
 * Returns the standard requests plus `additional`, which may repeat standard ones.
 * @throws RemotingError DUPLICATE_REQUEST if two different declarations have the same code
 * @throws RemotingError BAD_DECLARATION if a request other than a send has the retry rule `deduplicate`
 */
export function requestCatalog(additional: readonly RequestDeclaration[] = []): RequestCatalog {
  const catalog = new Map<number, RequestDeclaration>();
  for (const type of [...Object.values<RequestDeclaration>(Requests), ...additional]) {
    const other = catalog.get(type.code) ?? type;
    if (other !== type) {
      throw new RemotingError(
        'DUPLICATE_REQUEST',
        `${other.name} and ${type.name} both have the request code ${type.code}`,
        {
          hint: 'choose an unused code',
        },
      );
    }
    // Callers would retry it, and the master would execute it twice.
    if (type.retry === 'deduplicate' && variantOf(sendRequests, type.code) === undefined) {
      throw new RemotingError('BAD_DECLARATION', `${type.name}: only sends can be deduplicated`, {
        hint: 'use the retry rule idempotent, at-least-once or never',
      });
    }
    catalog.set(type.code, type);
  }
  return catalog;
}

/** RocketMQ's requests and BatonMQ's own. */
export const standardRequests = requestCatalog();
