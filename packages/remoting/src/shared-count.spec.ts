import { SharedCount } from './shared-count';

function fill(count: SharedCount, user: string | undefined): number {
  const before = count.total;
  while (count.allows(user, 16)) count.add(user, 1);
  return count.total - before;
}

describe('SharedCount', () => {
  it('gives each user half of what the others leave, until the list is full', () => {
    const count = new SharedCount();
    expect([...'abcdef'].map((user) => fill(count, user))).toEqual([8, 4, 2, 1, 1, 0]);
    count.add('a', -8);
    expect([count.allows('a', 16, 4), count.allows('a', 16, 5)]).toEqual([true, false]);
  });

  it('limits entries without a user only in total', () => expect(fill(new SharedCount(), undefined)).toBe(16));
});
