import { isDenied, isUnsupported, responseCodeOf, type Admin } from '@batonmq/admin';
import { mapLimited, sumOfKnown } from '@batonmq/admin/internals';
import * as v from 'valibot';
import { endpoint, name, noInput } from './endpoint';

const MAX_LISTED = 20;
/** TOPIC_NOT_EXIST and SUBSCRIPTION_GROUP_NOT_EXIST: it is only in other replica groups. */
const ABSENT: readonly unknown[] = [17, 26];

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);

/** Reads from every master that supports lite topics, and names the replica groups whose answer is missing. */
async function fromMasters<T>(admin: Admin, read: (address: string, brokerName: string) => Promise<T>) {
  const { brokers, unreachable } = await admin.views.sources();
  const missing = [...unreachable];
  const found = await Promise.all(
    brokers.map(async ({ brokerName, brokerId, address }) => {
      try {
        if (brokerId === 0) return [{ brokerName, ...(await read(address, brokerName)) }];
      } catch (error) {
        if (isUnsupported(error) || ABSENT.includes(responseCodeOf(error))) return [];
        if (responseCodeOf(error) !== undefined) throw error;
      }
      missing.push(brokerName);
      return [];
    }),
  );
  return { found: found.flat(), unreachable: missing };
}

export const liteTopicQueries = {
  /** The parent topics, with the number of their lite topics and their groups. */
  liteParents: endpoint(noInput, async (workspace) => {
    const { admin } = workspace;
    const topics = (await workspace.topics.get()).items.filter(({ messageType }) => messageType === 'LITE');
    const { found, unreachable } = await fromMasters(admin, async (address, brokerName) => {
      const own = topics.filter(({ brokerNames }) => brokerNames.includes(brokerName));
      // A user may be allowed to list a topic, but not to read it.
      const read = (topic: string) =>
        admin.liteTopics
          .parent(address, topic)
          .catch((error: unknown) => (isDenied(error) ? [] : Promise.reject(error)));
      return { parents: (await mapLimited(own, ({ name }) => read(name))).flat() };
    });
    const all = await mapLimited(
      found.flatMap(({ parents }) => parents),
      async (parent) => ({ ...parent, groups: await workspace.ownGroups(parent.groups, String) }),
    );
    const items = [...new Set(all.map(({ topic }) => topic))].sort().map((name) => {
      const parts = all.filter(({ topic }) => topic === name);
      const groups = [...new Set(parts.flatMap((part) => part.groups))].sort();
      return {
        name,
        count: sum(parts.map(({ liteTopicCount }) => liteTopicCount)),
        expirationMinutes: parts[0]?.ttl ?? -1,
        groups,
      };
    });
    return { items, unreachable };
  }),

  /** The lag of a lite group, and the lite topics with the largest. `lag` is undefined until it has been measured. */
  liteGroup: endpoint(v.strictObject({ group: name }), async ({ admin }, { group }) => {
    const { found, unreachable } = await fromMasters(admin, (address) =>
      admin.liteTopics.group(address, group, { topK: MAX_LISTED }),
    );
    const lags = found.flatMap(({ brokerName, lagCountTopK }) => lagCountTopK.map((lag) => ({ brokerName, ...lag })));
    return {
      lag: sumOfKnown(found.map((one) => (one.batonMeasuredAt === 0 ? undefined : one.totalLagCount))),
      consumers: new Set(found.flatMap(({ batonClients }) => batonClients)).size,
      largest: lags.sort((a, b) => b.lagCount - a.lagCount).slice(0, MAX_LISTED),
      unreachable,
    };
  }),

  /** One lite topic, in each replica group that has its messages or a subscriber. */
  liteTopic: endpoint(
    v.strictObject({ parent: name, liteTopic: v.pipe(v.string(), v.trim(), v.maxLength(255)) }),
    async (workspace, { parent, liteTopic }) => {
      const { admin } = workspace;
      const { found, unreachable } = await fromMasters(admin, async (address) => {
        const info = await admin.liteTopics.topic(address, parent, liteTopic);
        return { ...info, subscriber: await workspace.ownGroups(info.subscriber, ({ group }) => group) };
      });
      return {
        items: found.filter(
          ({ topicOffset, subscriber }) =>
            topicOffset?.maxOffset || subscriber.some(({ clientId }) => clientId !== '*'),
        ),
        unreachable,
      };
    },
  ),
};
