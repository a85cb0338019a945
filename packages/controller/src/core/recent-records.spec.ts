import { RecentRecords } from './recent-records';

const MAX_CLUSTERS = 20;

it('forgets the oldest cluster when there are too many', () => {
  const records = Array.from({ length: MAX_CLUSTERS + 1 }, (_, n) => ({
    timeMs: n,
    clusterName: `cluster-${n}`,
    brokerName: 'broker-a',
  }));
  const recent = new RecentRecords();

  for (const record of records) recent.add(record);

  expect(recent.all).toEqual(records.slice(1));
});
