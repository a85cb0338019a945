import { groupNameProblem } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import type { BrokerCore } from '../core/core';
import { subscriptionGroup, type SubscriptionGroup } from '../core/groups/subscription-groups';
import type { MetadataChange } from '../core/metadata/metadata-table';
import { fullTableResponse } from '../core/replicated-table';
import { pageResponse } from '../core/table-pages';
import { masterOnly } from './topic-requests';

export type GroupRequestDeps = Pick<BrokerCore, 'host' | 'groups' | 'offsetChanges' | 'role' | 'metadataLog'>;

/** Consumer groups (broker.md 4). @source AdminBrokerProcessor */
export function routeGroupRequests(router: RequestRouter, deps: GroupRequestDeps): void {
  const { host, groups, offsetChanges, role, metadataLog } = deps;
  const update = (value: unknown): MetadataChange => {
    const wanted = value as Partial<SubscriptionGroup>;
    const problem = groupNameProblem(wanted.groupName ?? '');
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    const present = groups.get(wanted.groupName as string)?.attributes;
    const attributes = groups.attributes.changed(present, wanted.attributes ?? {});
    return groups.update(subscriptionGroup(wanted.groupName as string, { ...wanted, attributes }));
  };

  router.handle(Requests.UpdateAndCreateSubscriptionGroup, async ({ body }) => {
    masterOnly(role);
    await metadataLog.commit([update(body)]);
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(Requests.UpdateAndCreateSubscriptionGroupList, async ({ body }) => {
    masterOnly(role);

    await metadataLog.commit(body.groupConfigList.map(update));
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(Requests.DeleteSubscriptionGroup, async ({ header: { groupName, cleanOffset } }) => {
    masterOnly(role);
    const problem = groups.get(groupName) === undefined ? groupNameProblem(groupName) : undefined;
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    await metadataLog.commit([...groups.deletion(groupName), ...(cleanOffset ? offsetChanges.removal(groupName) : [])]);
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(
    Requests.GetAllSubscriptionGroupConfig,
    ({ header }) =>
      pageResponse(groups, header, { header: { totalGroupNum: String(groups.size) }, body: { forbiddenTable: {} } }) ??
      fullTableResponse(host.timers, groups.content()),
  );

  router.handle(Requests.GetSubscriptionGroupConfig, ({ header: { group }, reply }) => {
    // RocketMQ's proxy rejects a consumer unless this lookup has created its group (autoCreateSubscriptionGroup).
    const found = groups.find(group);
    if (found === undefined)
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `No group in this broker. group: ${group}`);
    return reply({}, found);
  });
}
