import { finding, type Check, type Finding } from '../finding';
import type { GroupSnapshot, Snapshot } from '../snapshot';

const behind = ({ queues }: Pick<GroupSnapshot, 'queues'>): number =>
  queues.reduce((sum, { brokerOffset, consumerOffset }) => sum + Math.max(0, brokerOffset - consumerOffset), 0);

/** Reports groups that have a backlog and no online consumer. */
export const abandoned: Check = ({ groups }) =>
  groups.flatMap((one): Finding[] => {
    const lag = behind(one);
    if (one.online > 0 || lag === 0) return [];
    const topics = [...new Set(one.queues.map(({ topic }) => topic))].filter((topic) => !topic.startsWith('%'));
    return [finding('no-consumers', `consumers of ${one.group}`, { group: one.group, lag, topics: topics.join(', ') })];
  });

/** Reports backlogs at masters that reject the group's consumers because they lack the group. */
export const missingGroups: Check = ({ groups }) =>
  groups.flatMap(({ group, queues, missingAt = [] }) =>
    missingAt.flatMap(({ brokerName: name, address }): Finding[] => {
      const lag = behind({ queues: queues.filter(({ brokerName }) => brokerName === name) });
      return lag === 0 ? [] : [finding('group-missing', `${group} at ${name}`, { group, name, address, lag })];
    }),
  );

/** Reports queues with a backlog in which an online group's offset has not advanced since `before`. */
export const stuck =
  (before: Snapshot): Check =>
  ({ groups, atMs }) =>
    groups.flatMap((one): Finding[] => {
      const earlier = before.groups.find((other) => other.group === one.group);
      if (one.online === 0 || earlier === undefined) return [];
      const still = one.queues.filter((queue) => {
        if (one.missingAt?.some(({ brokerName }) => brokerName === queue.brokerName)) return false;
        const then = earlier.queues.find(
          ({ topic, brokerName, queueId }) =>
            topic === queue.topic && brokerName === queue.brokerName && queueId === queue.queueId,
        );
        return then?.consumerOffset === queue.consumerOffset && then.brokerOffset > then.consumerOffset;
      });
      const [first] = still;
      if (first === undefined) return [];
      const { group } = one;
      const { topic, brokerName, queueId, consumerOffset: offset } = first;
      const seconds = Math.round((atMs - before.atMs) / 1000);
      const queues = still.map((queue) => `${queue.topic}/${queue.brokerName}/${queue.queueId}`).join(', ');
      return [
        finding('group-stuck', `progress of ${group}`, { group, seconds, queues, topic, brokerName, queueId, offset }),
      ];
    });

export const deadLetters: Check = ({ deadLetters: counts }) =>
  [...counts].map(([group, count]) => finding('dead-letters', `dead letters of ${group}`, { group, count }));
