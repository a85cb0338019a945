import { BrokerGroup } from './broker-group';
import { inSteps, TOPICS_PER_STEP, TopicTable } from './topic-table';

it.each(['readQueueNums', 'writeQueueNums', 'perm', 'topicSysFlag'])(
  'applies and reports a change of only %s',
  (field) => {
    const topic = { topic: 'T', readQueueNums: 4, writeQueueNums: 4, perm: 6, topicSysFlag: 0 };
    const changed = jest.fn();
    const table = new TopicTable(changed, jest.fn());
    const group = new BrokerGroup('b', 'C');
    table.put(group, topic, undefined);

    table.put(group, { ...topic, [field]: 2 }, undefined);

    expect(table.entries('T')).toMatchObject([{ [field]: 2 }]);
    expect(changed.mock.calls).toEqual([['T'], ['T']]);
  },
);

it('visits a fixed number of topics in each step', () => {
  const topics = Array<string>(2 * TOPICS_PER_STEP + 1).fill('T');
  const visited: string[] = [];
  const steps = inSteps(topics, (topic) => visited.push(topic));

  const countsAtPauses = Array.from(steps, () => visited.length);

  expect(countsAtPauses).toEqual([TOPICS_PER_STEP, 2 * TOPICS_PER_STEP]);
  expect(visited).toHaveLength(topics.length);
});
