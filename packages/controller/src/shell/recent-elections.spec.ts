import { VirtualTime } from '@batonmq/simulator';
import { RecentElections } from './recent-elections';

const REMEMBERED_MS = 10_000;
const MAX_REMEMBERED = 20_000;

it('only recent elections are taken, and only once', async () => {
  const time = new VirtualTime();
  const recent = new RecentElections(time.host);
  recent.add('old');
  await time.pass(REMEMBERED_MS + 1);
  recent.add('new');

  expect(recent.take()).toEqual(['new']);
  expect(recent.take()).toEqual([]);
});

it('a follower remembers a bounded number of elections', () => {
  const recent = new RecentElections(new VirtualTime().host);

  for (let at = 0; at <= MAX_REMEMBERED; at++) recent.add(`broker-${at}`);

  expect(recent.take()).toHaveLength(MAX_REMEMBERED);
});
