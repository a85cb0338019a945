import { parseUsersFile } from './users-file';

const rule = { resource: 'Topic:orders', actions: ['Pub'], decision: 'Allow' };
const shop = { username: 'shop', password: 'hunter2', policies: [{ policyType: 'Custom', entries: [rule] }] };
const textOf = (...users: object[]) => JSON.stringify({ hasPolicies: true, users }, undefined, 2);

it.each([
  [textOf({ ...shop, status: 'disable' }), /line 21: unknown field "status".*userStatus/],
  [textOf({ ...shop, policies: [{ entries: [{ sourceIp: [], ...rule }] }] }), /line 11: unknown field "sourceIp"/],
  [textOf(shop).replace('"password"', '"password": "a", "password"'), /line 6: repeated field "password"/],
  [textOf(shop, shop), /the user shop twice/],
  [textOf(shop).replace('"hunter2"', 'hunter2'), /^(?!.*hunter).*line 6, column \d+ is not valid JSON/],
  [textOf(shop, { ...shop, password: null }), /user 2 needs a username, a password/],
  ['{"users":[]}', /expected true or false in hasPolicies/],
  ['[]', /not a complete file.*expected the list users/],
])('refuses file %#', (text, problem) => expect(() => parseUsersFile(text, 'users.json')).toThrow(problem));

it('spells the type and the status as a broker does', () => {
  const { users } = parseUsersFile(textOf({ ...shop, userType: 'SUPER', userStatus: 'DISABLE' }), 'users.json');
  expect(users).toEqual([{ ...shop, userType: 'Super', userStatus: 'disable' }]);
});
