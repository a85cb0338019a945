import { afterListing, originsAfterEdit, type TrackedAccount } from './user-origins';

/** `<password> [disabled] [+<rule>]...`, or `none`. */
function entriesFrom(text: string): Map<string, string> {
  if (text === 'none') return new Map();
  const [password = '', ...words] = text.split(' ');
  const rules = words.filter((word) => word.startsWith('+')).map((rule) => [rule, rule] as const);
  const userStatus = words.includes('disabled') ? 'disable' : 'enable';
  return new Map([...rules, ...Object.entries({ password, userType: 'Normal', userStatus })]);
}

/** Each step names a master: `ours` edits the account, and a Java broker lists it. `bare` stores no policies. */
function run(steps: string): TrackedAccount {
  let account: TrackedAccount = { entries: new Map(), origins: {} };
  for (const step of steps.split(', ')) {
    const [broker = '', text = ''] = step.split(': ');
    const entries = entriesFrom(text);
    account =
      broker === 'ours'
        ? { entries, origins: originsAfterEdit(account, entries) }
        : afterListing(account, { broker, entries, hasPolicies: broker !== 'bare' }, (value) => `#${value}`);
  }
  return account;
}

it.each([
  ['copies a user', 'j1: p +a', 'p +a'],
  ['copies changes', 'j1: p +a, j1: q disabled +b', 'q disabled +b'],
  ['deletes a user that the same broker has listed', 'j1: p +a, j1: none', 'none'],
  ['keeps a user that another broker never had', 'j1: p +a, j2: none, j2: none', 'p +a'],
  ['keeps a rule that another broker never had', 'j1: p +a, j2: p +b', 'p +a +b'],
  ['remembers what each broker has listed', 'j1: p, j2: none, j1: none', 'none'],
  ['takes the password of the present Java master', 'j1: p, j2: q, j1: p', 'p'],
  ['keeps the rules under a broker without policies', 'j1: p +a, bare: p, bare: q', 'q +a'],
  ['keeps our new user', 'ours: p +a, j1: none, j1: none', 'p +a'],
  ['keeps our new password', 'j1: p, ours: q, j1: p, j1: p', 'q'],
  ['keeps our password if Java has missed only the last change', 'j1: p, ours: q, ours: r, j1: q', 'r'],
  ['keeps our password after one broker has agreed', 'j1: p, ours: q, j1: q, j2: p', 'q'],
  ['keeps our deletion of a user', 'j1: p +a, ours: none, j1: p +a, j1: p +a', 'none'],
  ['keeps our deletion under a broker that was never master', 'ours: p, ours: none, j1: p', 'none'],
  ['keeps our deletion of a rule', 'j1: p +a +b, ours: p +a, j1: p +a +b', 'p +a'],
  ['keeps a user that we have created again', 'j1: p, ours: none, ours: p, j1: none', 'p'],
  ['takes a later change, but not the stale rest', 'j1: p +a, ours: p disabled, j1: p +a, j1: q +a', 'q disabled'],
  ['does not revive a deleted user for a change', 'j1: p, ours: none, j1: p, j1: q +a', 'none'],
  ['takes a later change of our password', 'ours: p, j1: p, j1: q', 'q'],
  ['takes a later deletion of our user', 'ours: p +a, j1: p +a, j1: none', 'none'],
  ['takes a user that Java has created again', 'ours: p +a, ours: none, j1: none, j1: q +a', 'q +a'],
])('%s', (_, steps, expected) => {
  expect(run(steps).entries).toEqual(entriesFrom(expected));
});

it.each(['ours: p +a, ours: q +a +b', 'j1: p +a, j1: none'])('stores no origins after %s', (steps) => {
  expect(run(steps).origins).toEqual({});
});

it('bounds the origins of a deleted user, and still keeps it deleted', () => {
  const rules = Array.from({ length: 1500 }, (_, index) => `+${index}`).join(' ');
  expect(Object.keys(run(`ours: p ${rules}, ours: none`).origins)).toHaveLength(1000);
  expect(run(`ours: p ${rules}, ours: none, j1: p ${rules}`).entries.size).toBe(0);
});
