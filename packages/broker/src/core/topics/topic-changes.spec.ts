import { TopicChanges } from './topic-changes';

function withOldTopics() {
  const changes = new TopicChanges({ bytes: (length) => Buffer.alloc(length) }, () => 'digest');
  for (let index = 0; index < 3000; index++) changes.log.touch(`old${index}`);
  const deleteMany = (): void => {
    for (let index = 0; index <= 10_000; index++) changes.log.remove(`deleted${index}`);
  };
  return { changes, deleteMany };
}

it('lists the whole table, although its first pages are older than deletions that it has forgotten', () => {
  const { changes, deleteMany } = withOldTopics();
  deleteMany();
  let page = changes.since('none', 1000);
  const keys = [...page.keys];
  while (page.more) {
    page = changes.since(page.token, 1000);
    expect(page.fromStart).toBe(false);
    keys.push(...page.keys);
  }
  expect(keys.filter((key) => key.startsWith('old'))).toHaveLength(3000);
});

it('starts again if it forgets a deletion that happened between two pages', () => {
  const { changes, deleteMany } = withOldTopics();
  const { token } = changes.since('none', 1000);
  deleteMany();
  expect(changes.since(token, 1000).fromStart).toBe(true);
});
