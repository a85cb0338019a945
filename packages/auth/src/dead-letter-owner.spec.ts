import { RequestCode, type Response } from '@batonmq/remoting';
import { host, request } from '../test/requests';
import { AccessInterceptor } from './access-interceptor';
import { readPolicies } from './acl-json';
import { Directory } from './directory';

const READING = { 'Topic:*': 'Sub,Get,List', 'Group:*': 'Get,List', 'Group:TOOLS_CONSUMER': 'Sub,Get' };
const GRANTS = {
  viewer: READING,
  team: { ...READING, 'Group:billing': 'Create,Update,Get,Delete' },
  otherTeam: { ...READING, 'Group:shipping': 'All', 'Group:TOOLS_CONSUMER': 'All', 'Topic:*': 'All' },
};

const directory = new Directory();
for (const [name, grants] of Object.entries(GRANTS)) {
  const entries = Object.entries(grants).map(([resource, list]) => ({
    resource,
    actions: list.split(','),
    decision: 'Allow',
  }));
  directory.createUser(name, { password: 'secret' });
  directory.addPolicies(name, readPolicies({ policies: [{ entries }] }));
}
const whitelists = { authenticationWhitelist: new Set<number>(), authorizationWhitelist: new Set<number>() };
const access = new AccessInterceptor(host, directory, { ...whitelists, authorizationEnabled: true });

function denialOf(user: string, code: number, fields = {}) {
  const group = 'TOOLS_CONSUMER';
  const header = {
    topic: '%DLQ%billing',
    consumerGroup: group,
    group,
    srcGroup: 'shipping',
    destGroup: group,
    ...fields,
  };
  const response = access.check(request(code, header, undefined, [user, 'secret']), { remote: '10.0.0.1:5000' });
  return (response as Response | undefined)?.remark;
}

const DENIED = expect.stringContaining('Group:billing (Update)');

it.each([
  ['a commit', RequestCode.UPDATE_CONSUMER_OFFSET, {}],
  ['a pull that commits', RequestCode.PULL_MESSAGE, { sysFlag: '5' }],
  ['a lite pull that commits', RequestCode.LITE_PULL_MESSAGE, { sysFlag: '1' }],
  ['a pop', RequestCode.POP_MESSAGE, {}],
  ['an acknowledgement', RequestCode.ACK_MESSAGE, {}],
])("%s of TOOLS_CONSUMER in a dead-letter topic needs a right to change that topic's group", (_what, code, fields) => {
  expect(Object.keys(GRANTS).map((user) => denialOf(user, code, fields))).toEqual([DENIED, undefined, DENIED]);
});

it.each([RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, RequestCode.CLONE_GROUP_OFFSET])('so does request %d', (code) => {
  expect(denialOf('otherTeam', code)).toEqual(DENIED);
});

it('a viewer still reads dead letters, and commits in other topics', () => {
  expect(denialOf('viewer', RequestCode.PULL_MESSAGE, { sysFlag: '4' })).toBeUndefined();
  expect(denialOf('viewer', RequestCode.QUERY_CONSUMER_OFFSET)).toBeUndefined();
  expect(denialOf('viewer', RequestCode.UPDATE_CONSUMER_OFFSET, { topic: 'orders' })).toBeUndefined();
});
