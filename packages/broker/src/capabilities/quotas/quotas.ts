import { readAuthSettings } from '@batonmq/auth';
import { Requests, DEFAULT_QUOTA, QUOTA_RATES, type Quota } from '@batonmq/protocol';
import { brokerConfig, part } from '@batonmq/config';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { QuotaInterceptor } from './quota-interceptor';
import { TokenBuckets } from './token-buckets';

const keys = part(brokerConfig, 'quotas', ['innerClientAuthenticationCredentials', 'innerClientAcceptedCredentials']);
const declaration = { keys, requests: [Requests.UpdateQuota, Requests.DeleteQuota, Requests.ListQuota] };

type Core = Pick<
  BrokerCore,
  'host' | 'config' | 'requests' | 'catalog' | 'tenants' | 'budgets' | 'role' | 'metadata' | 'metadataLog'
>;

/** In an update, removes a rate. */
const UNSET = -1;

const invalid = (remark: string): RequestRejected => new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);

/**
 * Adds rate quotas per user (docs/operations/quotas.md). The table is replicated, and each broker measures the requests
 * that it serves. It runs after `accessControl` and `forwarding`, so that a request is counted once, and only if it is
 * authorized.
 */
export const quotas = standardCapability(declaration, (core: Core) => {
  const { requests, tenants, budgets, metadata, metadataLog } = core;
  const table = metadata.journaledTable('quotas.json', { name: 'quotas', parse: (json) => json as Quota });
  const rows = table.confirmed;
  const buckets = new TokenBuckets((user, rate) => rows.get(user)?.[rate] ?? rows.get(DEFAULT_QUOTA)?.[rate] ?? 0);
  table.onChange(() => buckets.clear());
  tenants.userDeletions.push((username) =>
    username === DEFAULT_QUOTA || table.get(username) === undefined ? [] : [table.change(username, undefined)],
  );

  const { inner, accepted } = readAuthSettings(core.config);
  const nodeUsers = [inner?.accessKey, accepted?.accessKey];
  const { intercept, copied } = new QuotaInterceptor(core, buckets, (request) => {
    const user = rows.size === 0 ? undefined : tenants.userOf(request);
    return nodeUsers.includes(user) ? undefined : user;
  });
  requests.intercept(intercept);
  budgets.onCopied(copied);

  requests.handle(Requests.UpdateQuota, async ({ header, reply }) => {
    const { username } = header;
    if (tenants.access === undefined) throw invalid('quotas apply to users: set authenticationEnabled=true first');
    if (nodeUsers.includes(username)) throw invalid(`${username} is the user of the nodes, to which no quota applies`);
    if (username !== DEFAULT_QUOTA && !tenants.access.hasUser(username)) throw invalid(`there is no user ${username}`);
    const rates = QUOTA_RATES.map((rate) => [rate, header[rate] ?? table.get(username)?.[rate] ?? UNSET] as const);
    if (rates.some(([, value]) => value < UNSET)) {
      throw invalid('a rate must be positive, 0 for unlimited, or -1 for the default');
    }
    const own = rates.filter(([, value]) => value !== UNSET);
    await metadataLog.commit([table.change(username, own.length === 0 ? undefined : Object.fromEntries(own))]);
    return reply({});
  });
  requests.handle(Requests.DeleteQuota, async ({ header, reply }) => {
    await metadataLog.commit([table.change(header.username, undefined)]);
    return reply({});
  });
  requests.handle(Requests.ListQuota, ({ reply }) =>
    reply(
      {},
      Array.from(rows, ([username, quota]) => ({ username, ...quota })),
    ),
  );
});
