import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

/** Registers the handlers for role changes and replication status. */
export function routeReplicationRequests(
  core: Pick<BrokerCore, 'requests' | 'group' | 'replication' | 'tenants'>,
): void {
  const { requests, group, replication, tenants } = core;
  requests.handle(Requests.NotifyBrokerRoleChanged, ({ request }) => {
    if (replication === undefined || !tenants.isFromUser(request)) return group.handleRoleChanged(request);
    // A slave fetches its master's users and forwards changes to it, with the cluster credentials. A user must not
    // choose that address, which could be a broker of another cluster. The notification is not rejected, because a
    // controller may sign as a stored user.
    replication.askControllers();
    return { code: ResponseCode.SUCCESS, remark: 'only the cluster credentials assign a role: asking the controllers' };
  });
  requests.handle(Requests.ExchangeBrokerHaInfo, ({ request }) => group.exchangeHaInfo(request));
  requests.handle(Requests.GetBrokerEpochCache, () => {
    const body = group.epochCache();
    if (body !== undefined) return { code: ResponseCode.SUCCESS, body };
    return { code: ResponseCode.SYSTEM_ERROR, remark: 'this request only for controllerMode ' };
  });
  requests.handle(Requests.GetBrokerHaStatus, () => ({ code: ResponseCode.SUCCESS, body: group.runtimeInfo() }));
  if (replication === undefined) return;
  requests.handle(Requests.TransferMastership, ({ request }) => replication.transferMastership(request));
}
