import { Requests } from '@batonmq/protocol';
import { commandOf } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';

/** Lets a preview fail where the change would be denied. */
export function routePermissionRequest({ requests, tenants }: Pick<BrokerCore, 'requests' | 'tenants'>): void {
  requests.handle(Requests.CheckPermission, ({ body, request, peer, reply }) =>
    reply({}, { isAllowed: tenants.access?.alsoAllows(request, peer.remote, commandOf(body)) ?? true }),
  );
}
