import { runInTicks, type Steps } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import type { OutgoingRequest, Peer, RemotingCommand } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';

/** Any user may ask, so a large table must not hold up the others. */
const NAMES_PER_STEP = 500;

type Core = Pick<BrokerCore, 'host' | 'requests' | 'tenants' | 'topics' | 'groups'>;

/** Tells users what they may do: previews fail where the change would, and a team lists its own topics and groups. */
export function routePermissionRequests({ host, requests, tenants, topics, groups }: Core): void {
  const allows = (request: RemotingCommand, peer: Peer, other: OutgoingRequest): boolean =>
    tenants.access?.alsoAllows(request, peer.remote, commandOf(other)) ?? true;

  requests.handle(Requests.CheckPermission, ({ body, request, peer, reply }) =>
    reply({}, { isAllowed: allows(request, peer, body) }),
  );

  requests.handle(Requests.GetPermittedConfigs, async ({ request, peer, reply }) => {
    const mayGetTopic = (topic: string): boolean => allows(request, peer, Requests.GetTopicConfig.request({ topic }));
    const mayGetGroup = (group: string): boolean =>
      allows(request, peer, Requests.GetSubscriptionGroupConfig.request({ group }));
    return reply(
      {},
      {
        topics: await runInTicks(host.timers, rowsWhere(topics, mayGetTopic)),
        groups: await runInTicks(host.timers, rowsWhere(groups, mayGetGroup)),
      },
    );
  });
}

function* rowsWhere<T>(
  table: { keys(): Iterable<string>; get(name: string): T | undefined },
  isWanted: (name: string) => boolean,
): Steps<T[]> {
  const rows: T[] = [];
  let count = 0;
  for (const name of table.keys()) {
    const row = isWanted(name) ? table.get(name) : undefined;
    if (row !== undefined) rows.push(row);
    if (++count % NAMES_PER_STEP === 0) yield;
  }
  return rows;
}
