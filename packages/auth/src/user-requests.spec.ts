import { RequestCode, readJson, type Response } from '@batonmq/remoting';
import { request } from '../test/requests';
import { readPolicies } from './acl-json';
import { Directory } from './directory';
import { userRequests } from './user-requests';

/** Sends requests as mqadmin does, with the name in both header and body. */
function responsesOf(directory: Directory, isSuper = true): (code: number, fields: object, body?: unknown) => unknown {
  const responses = userRequests(directory, () => isSuper);
  return (code, fields, body) => {
    const response = responses[code]?.(request(code, fields as Record<string, string>, body)) as Response;
    if (response.code !== 0) return `${response.code} ${response.remark}`;
    return response.body === undefined ? 'done' : readJson(response.body as Buffer);
  };
}

const rocket = { username: 'rocket', password: 'secret', userType: 'Normal', userStatus: 'enable' };
const entry = (resource: string, ...actions: string[]): object => ({ resource, actions, decision: 'Allow' });

describe('requests 3001 to 3010', () => {
  it('manage users', () => {
    const invoke = responsesOf(new Directory());
    const { username } = rocket;
    expect(invoke(RequestCode.AUTH_GET_USER, { username })).toBe('done');
    expect(invoke(RequestCode.AUTH_CREATE_USER, { username }, { username, password: 'secret' })).toBe('done');
    expect(invoke(RequestCode.AUTH_CREATE_USER, { username }, rocket)).toBe('done');
    expect(invoke(RequestCode.AUTH_CREATE_USER, { username }, { password: 'other' })).toBe('16 The user is existed');
    expect(invoke(RequestCode.AUTH_CREATE_USER, { username: 'x' }, { username: 'x' })).toBe(
      '29 password can not be blank',
    );
    expect(invoke(RequestCode.AUTH_CREATE_USER, {}, rocket)).toBe('29 The username is blank');
    expect(invoke(RequestCode.AUTH_GET_USER, { username })).toEqual(rocket);
    expect(invoke(RequestCode.AUTH_UPDATE_USER, { username }, { userStatus: 'disable' })).toBe('done');
    expect(invoke(RequestCode.AUTH_UPDATE_USER, { username }, { userStatus: 'dead' })).toContain('29 userStatus');
    expect(invoke(RequestCode.AUTH_UPDATE_USER, { username: 'y' }, {})).toBe('16 The user is not exist');
    expect(invoke(RequestCode.AUTH_LIST_USER, { filter: 'ock' })).toEqual([{ ...rocket, userStatus: 'disable' }]);
    expect(invoke(RequestCode.AUTH_LIST_USER, { filter: 'other' })).toBe('done');
    expect(invoke(RequestCode.AUTH_DELETE_USER, { username })).toBe('done');
    expect(invoke(RequestCode.AUTH_DELETE_USER, { username })).toBe('done');
  });

  it('refuse a policy that can never match, and still list and delete a stored one', () => {
    const directory = new Directory();
    const invoke = responsesOf(directory);
    const subject = 'User:rocket';
    const resource = 'Topic:a;Topic:b';
    const acl = {
      policies: [{ entries: [entry('Topic:c', 'Pub'), { resource, actions: ['Sub'], decision: 'Deny' }] }],
    };
    directory.createUser('rocket', { password: 'secret' });
    for (const code of [RequestCode.AUTH_CREATE_ACL, RequestCode.AUTH_UPDATE_ACL]) {
      expect(invoke(code, { subject }, acl)).toMatch(/^29 .*can never match/);
    }
    expect(invoke(RequestCode.AUTH_GET_ACL, { subject })).toBe('done');

    directory.addPolicies('rocket', readPolicies(acl));
    expect(JSON.stringify(invoke(RequestCode.AUTH_GET_ACL, { subject }))).toContain(resource);
    expect(invoke(RequestCode.AUTH_DELETE_ACL, { subject, resource })).toBe('done');
    expect(JSON.stringify(invoke(RequestCode.AUTH_GET_ACL, { subject }))).not.toContain(resource);
  });

  it('refuse a Deny of actions that no request needs on a cluster', () => {
    const directory = new Directory();
    directory.createUser('rocket', { password: 'secret' });
    const acl = { policies: [{ entries: [{ resource: 'Cluster:a', actions: ['Pub', 'Sub'], decision: 'Deny' }] }] };
    const response = responsesOf(directory)(RequestCode.AUTH_CREATE_ACL, { subject: 'User:rocket' }, acl);
    expect(response).toMatch(/^29 .*can never match with these actions/);
  });

  it('manage policies', () => {
    const directory = new Directory();
    const invoke = responsesOf(directory);
    const subject = 'User:rocket';
    const acl = { subject, policies: [{ entries: [entry('Topic:a', 'Pub'), entry('Group:g*', 'sub', 'Get')] }] };
    expect(invoke(RequestCode.AUTH_CREATE_ACL, { subject }, acl)).toBe('16 The user is not exist');
    directory.createUser('rocket', { password: 'secret' });
    expect(invoke(RequestCode.AUTH_GET_ACL, { subject })).toBe('done');
    expect(invoke(RequestCode.AUTH_CREATE_ACL, { subject }, acl)).toBe('done');
    const more = { policies: [{ policyType: 'Custom', entries: [entry('Topic:a', 'All')] }] };
    expect(invoke(RequestCode.AUTH_UPDATE_ACL, { subject }, more)).toBe('done');
    const kept = [entry('Topic:a', 'All'), entry('Group:g*', 'Sub', 'Get')];
    const whole = { subject, policies: [{ policyType: 'Custom', entries: kept }] };
    expect(invoke(RequestCode.AUTH_GET_ACL, { subject })).toEqual(whole);
    expect(invoke(RequestCode.AUTH_LIST_ACL, {})).toEqual([whole]);
    expect(invoke(RequestCode.AUTH_LIST_ACL, { subjectFilter: 'other' })).toBe('done');
    expect(invoke(RequestCode.AUTH_LIST_ACL, { resourceFilter: 'Group' })).toEqual([
      { subject, policies: [{ policyType: 'Custom', entries: [kept[1]] }] },
    ]);
    expect(invoke(RequestCode.AUTH_DELETE_ACL, { subject, resource: 'Group:g*' })).toBe('done');
    expect(invoke(RequestCode.AUTH_DELETE_ACL, { subject })).toBe('done');
    expect(invoke(RequestCode.AUTH_DELETE_ACL, { subject })).toBe('done');
  });

  it.each([
    [{ policies: [] }, 'policies is empty'],
    [{ policies: [{ entries: [] }] }, 'entries is empty'],
    [{ policies: [{ entries: [entry('Topic', 'Pub')] }] }, 'expected Topic:name'],
    [{ policies: [{ entries: [entry('Topic:a*b', 'Pub')] }] }, 'expected Topic:name'],
    [{ policies: [{ entries: [entry('Topic:a')] }] }, 'actions is empty'],
    [{ policies: [{ entries: [entry('Topic:a', 'Pub', 'Any')] }] }, '"Any" cannot be granted'],
    [{ policies: [{ entries: [{ ...entry('Topic:a', 'Pub'), decision: 'Maybe' }] }] }, 'decision'],
    [{ policies: [{ entries: [{ ...entry('Topic:a', 'Pub'), sourceIps: ['10.0.0.*'] }] }] }, '10.0.0.*'],
  ])('reject a partly invalid policy: %j', (body, expected) => {
    const directory = new Directory();
    directory.createUser('rocket', { password: 'secret' });
    expect(responsesOf(directory)(RequestCode.AUTH_CREATE_ACL, { subject: 'User:rocket' }, body)).toContain(expected);
  });

  it('return passwords only to Super users', () => {
    const directory = new Directory();
    directory.createUser('rocket', { password: 'secret' });
    const invoke = responsesOf(directory, false);
    expect(invoke(RequestCode.AUTH_GET_USER, { username: 'rocket' })).not.toHaveProperty('password');
    expect(JSON.stringify(invoke(RequestCode.AUTH_LIST_USER, {}))).not.toContain('secret');
  });

  it('produce a table that survives serialization', () => {
    const directory = new Directory();
    const invoke = responsesOf(directory);
    invoke(RequestCode.AUTH_CREATE_USER, { username: 'rocket' }, rocket);
    invoke(RequestCode.AUTH_CREATE_USER, { username: 'plain' }, { password: 'p' });
    const policies = [{ policyType: 'Default', entries: [{ ...entry('*', 'All'), sourceIps: ['10.0.0.0/8'] }] }];
    invoke(RequestCode.AUTH_CREATE_ACL, { subject: 'User:rocket' }, { policies });
    const copy = new Directory();
    copy.load(JSON.parse(JSON.stringify(directory.toJson())));
    expect(copy.toJson()).toEqual(directory.toJson());
    expect(copy.account('rocket')?.acl.verdict('Topic', 'x', 1, () => [10, 0, 0, 1])).toBe('allowed');
  });
});

it.each([
  [RequestCode.AUTH_CREATE_USER, 'hr ', 'secret', /^29 .* white space/],
  [RequestCode.AUTH_CREATE_USER, '*', 'secret', /^29 .* every user/],
  [RequestCode.AUTH_CREATE_USER, 'cluster', 'secret', /^29 .* innerClientAuthenticationCredentials/],
  [RequestCode.AUTH_CREATE_USER, 'cluster', 'of the nodes', /^0/],
  [RequestCode.AUTH_UPDATE_USER, 'rocket', '  ', /^29 .* only white space/],
  [RequestCode.AUTH_UPDATE_USER, 'rocket', '', /^0/],
])('answers request %d for the user %j with the password %j by %s', (code, username, password, answer) => {
  const directory = new Directory();
  directory.createUser('rocket', { password: 'secret' });
  const handlers = userRequests(directory, () => true, undefined, { accessKey: 'cluster', secretKey: 'of the nodes' });
  const response = handlers[code]!(request(code, { username }, { password }));
  expect(`${response.code} ${response.remark}`).toMatch(answer);
});
