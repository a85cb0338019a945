import {
  RequestCode,
  RequestRefused,
  ResponseCode,
  brokerHeaders,
  readJson,
  writeJson,
  type RequestRouter,
} from '@batonmq/remoting';
import { groupNameProblem } from '@batonmq/message';
import type { BrokerCore } from '../core/core';
import { answerNews, answerWhole } from '../core/shared-table';
import { answerPage } from '../core/table-pages';
import { confirmChange, type ChangeParts } from '../metadata/confirm-change';
import { masterOnly } from '../topics/topic-requests';
import { subscriptionGroup, type SubscriptionGroup } from './subscription-groups';

export type GroupRequestParts = Pick<BrokerCore, 'groups' | 'offsets' | 'role'> & {
  readonly host: Pick<BrokerCore['host'], 'timers'>;
} & ChangeParts;

/** Consumer groups (broker.md 4). @source AdminBrokerProcessor */
export function routeGroupRequests(router: RequestRouter, parts: GroupRequestParts): void {
  const { host, groups, offsets, role, tables } = parts;
  const put = (value: unknown): void => {
    const wanted = value as Partial<SubscriptionGroup>;
    const problem = groupNameProblem(wanted.groupName ?? '');
    if (problem !== undefined) throw new RequestRefused(ResponseCode.INVALID_PARAMETER, problem);
    const present = groups.get(wanted.groupName as string)?.attributes;
    const attributes = groups.attributes.changed(present, wanted.attributes ?? {});
    groups.put(subscriptionGroup(wanted.groupName as string, { ...wanted, attributes }));
  };

  router.handle(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, async (request) => {
    masterOnly(role);
    put(request.body === undefined ? {} : readJson(request.body));
    await confirmChange(parts);
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, async (request) => {
    masterOnly(role);
    const body = (request.body === undefined ? {} : readJson(request.body)) as { groupConfigList?: unknown[] };
    for (const one of body.groupConfigList ?? []) put(one);
    await confirmChange(parts);
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(RequestCode.DELETE_SUBSCRIPTIONGROUP, async (request) => {
    masterOnly(role);
    const { groupName, cleanOffset } = brokerHeaders.DeleteSubscriptionGroupRequest.decode(request.extFields);
    groups.delete(groupName);
    if (cleanOffset) offsets.removeGroup(groupName);
    await tables.synced();
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(
    RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
    (request) =>
      answerNews(groups, request) ??
      answerPage(
        groups,
        request,
        { from: 'groupSeq', count: 'maxGroupNum' },
        { header: { totalGroupNum: String(groups.size) }, body: { forbiddenTable: {} } },
      ) ??
      answerWhole(host.timers, groups.content()),
  );

  router.handle(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, (request) => {
    const { group } = brokerHeaders.GroupRequest.decode(request.extFields);
    const found = groups.get(group);
    if (found === undefined)
      throw new RequestRefused(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `No group in this broker. group: ${group}`);
    return { code: ResponseCode.SUCCESS, body: writeJson(found) };
  });
}
