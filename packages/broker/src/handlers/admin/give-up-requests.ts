import { isLmqTopic } from '@batonmq/broker-store/internals';
import { DLQ_PREFIX, LMQ_PREFIX, TRANS_CHECK_MAX_TIME_TOPIC } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { committedGroupsOf } from '../../core/owed/topic-readers';
import { mayBeGivenUp } from '../../core/space/master-release';
import { masterOnly } from '../topic-requests';

const invalid = (remark: string): RequestRejected => new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);

/** The requests of `mqadmin giveUpMessages`. They delete nothing: a disk does that when it needs the space. */
export function routeGiveUpRequests(core: BrokerCore): void {
  const { requests, role, store, budgets, metadataLog, givenUp, members } = core;

  requests.handle(Requests.GiveUpMessages, ({ header: { topic, group = '' }, request }) => {
    masterOnly(role);
    requireKnown(core, topic, group);
    if (group === '') requireWaiting(core, topic);
    return budgets.holding(request, async () => {
      // Otherwise the other members' pulls would renew the claim of one that is stuck.
      await metadataLog.commit([givenUp.change(topic, group), ...members.giveUp(topic, group)]);
      store.cleanSoon();
      return { code: ResponseCode.SUCCESS };
    });
  });

  requests.handle(Requests.GiveUpPending, ({ header, request }) => {
    masterOnly(role);
    const work = header.work.replaceAll('-', ' ');
    const known = store.retention
      .all()
      .filter(mayBeGivenUp)
      .map(({ name }) => name);
    if (!known.includes(work)) {
      throw invalid(
        `expected one of ${known.join(',').replaceAll(' ', '-').replaceAll(',', ', ')}, found ${header.work}`,
      );
    }
    return budgets.holding(request, async () => {
      await metadataLog.commit([givenUp.change('', work)]);
      store.cleanSoon();
      return { code: ResponseCode.SUCCESS };
    });
  });
}

/** @throws RequestRejected */
function requireKnown({ topics, groups, clients, popSubscriptions }: BrokerCore, topic: string, group: string): void {
  if (isLmqTopic(topic) && topic !== LMQ_PREFIX) {
    throw invalid(`LMQs are given up together, with the topic ${LMQ_PREFIX}; for a lite topic, name its parent`);
  }
  if (topic !== LMQ_PREFIX && topic !== TRANS_CHECK_MAX_TIME_TOPIC && topics.get(topic) === undefined) {
    throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `this replica group has no topic ${topic}`);
  }
  // A group can expect messages here although this broker has refused to create it.
  const isOnline = clients.reportedGroup(group) !== undefined || popSubscriptions.reportedTopics(group).length > 0;
  if (group !== '' && groups.get(group) === undefined && !isOnline) {
    throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `this replica group has no group ${group}`);
  }
}

/** A forgotten `-g` would free nothing. @throws RequestRejected */
function requireWaiting(core: BrokerCore, topic: string): void {
  if (topic.startsWith(DLQ_PREFIX) || core.queues.hasSource(topic, 0)) return;
  const [reader] = committedGroupsOf(core, topic).current;
  if (reader !== undefined) {
    throw invalid(`expected a group, because ${topic} has readers, such as ${reader}; name one`);
  }
}
