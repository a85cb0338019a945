import { readSymptoms } from '@batonmq/protocol';
import { finding, type Check } from '../finding';
import { shortList } from '../short-list';

/** Reports the groups that get the same messages again and again, once for all their topics and brokers. */
export const redeliveries: Check = ({ brokers }) => {
  const reports = brokers.flatMap(({ status }) => readSymptoms(status?.get('batonmqSymptoms')).redeliveries);
  return [...new Set(reports.map(({ group }) => group))].map((group) => {
    const own = reports.filter((one) => one.group === group);
    return finding('messages-repeated', `redeliveries to ${group}`, {
      group,
      topics: shortList([...new Set(own.map(({ topic }) => topic))]),
      count: own.reduce((sum, { count }) => sum + count, 0),
      seconds: Math.round(Math.max(...own.map(({ spanMs }) => spanMs)) / 1000),
      failures: Math.max(...own.map(({ maxFailures }) => maxFailures)),
    });
  });
};
