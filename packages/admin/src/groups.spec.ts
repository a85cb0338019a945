import { isBuiltInGroup } from './groups';

it.each([
  ['CID_RMQ_SYS_TRANS', true],
  ['CID_ONSAPI_PULL', true],
  ['CID_ONS-HTTP-PROXY', true],
  ['TOOLS_CONSUMER', true],
  ['CID_billing', false],
  ['DEFAULT_CONSUMER_GROUP', false],
  ['TOOLS_orders', false],
  ['billing', false],
])('isBuiltInGroup(%s) is %s', (group, expected) => expect(isBuiltInGroup(group)).toBe(expected));
