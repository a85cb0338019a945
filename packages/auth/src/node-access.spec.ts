import { Diagnostics, silentLog, type Files, type Host } from '@batonmq/host';
import { RequestCode, type Response } from '@batonmq/remoting';
import { host, request } from '../test/requests';
import { Directory } from './directory';
import { NodeAccess } from './node-access';

const peer = { remote: '10.0.0.1:5000' } as Parameters<NodeAccess['interceptor']>[1];
const off = { authenticationEnabled: false, authorizationEnabled: false };

/** A host with fake files and a manual clock. */
function machine(): { files: Map<string, string>; second: () => void; warnings: string[]; host: Host } {
  const files = new Map<string, string>();
  const tasks: (() => void)[] = [];
  const warnings: string[] = [];
  const disk: Pick<Files, 'list' | 'stat' | 'readAll'> = {
    list: (folder) =>
      [...files.keys()].filter((path) => path.startsWith(`${folder}/`)).map((path) => path.slice(folder.length + 1)),
    stat: (path) => {
      const text = files.get(path);
      return text === undefined ? undefined : { kind: 'file', bytes: text.length, modifiedMs: 0 };
    },
    readAll: (path) => (files.has(path) ? Buffer.from(files.get(path) as string) : undefined),
  };
  const timers = {
    every: (_: number, task: () => void) => {
      tasks.push(task);
      return () => {};
    },
  };
  const log = { ...silentLog, error: (_: unknown, text: string) => warnings.push(text) };
  return {
    files,
    warnings,
    second: () => tasks.forEach((task) => task()),
    host: {
      ...host,
      files: disk,
      network: {},
      timers,
      log,
      diagnostics: new Diagnostics({ monotonicMs: () => 0 }),
    } as unknown as Host,
  };
}

const asks = (access: NodeAccess, who: readonly [string, string]): boolean =>
  access.interceptor(request(RequestCode.GET_BROKER_CONFIG, {}, undefined, who), peer) === undefined;

const admin = (accessKey: string, secretKey: string): string =>
  `accounts:\n  - accessKey: ${accessKey}\n    secretKey: ${secretKey}\n    admin: true\n`;

describe('NodeAccess', () => {
  it('is undefined if access control is disabled', () => {
    expect(NodeAccess.of(machine().host, off, { rocketmqHome: '/home' })).toBeUndefined();
  });

  it('accepts and signs with the cluster credentials', () => {
    const keys = {
      authenticationEnabled: true,
      authorizationEnabled: true,
      innerClientAuthenticationCredentials: '{"accessKey":"inner","secretKey":"s"}',
      initAuthenticationUser: '{"username":"admin","password":"p"}',
    };
    const access = NodeAccess.of(machine().host, keys, { rocketmqHome: '/home' }) as NodeAccess;
    expect(asks(access, ['inner', 's'])).toBe(true);
    expect(asks(access, ['inner', 'p'])).toBe(false);
    expect(asks(access, ['admin', 'p'])).toBe(true);
    const signed = access.sign?.({ code: RequestCode.GET_BROKER_CONFIG }, 'broker:10911');
    expect(access.interceptor({ ...request(26), extFields: signed?.header ?? {} }, peer)).toBeUndefined();
    // With a user table, the initial user is stored there and its password may have changed.
    const users = new Directory();
    const broker = NodeAccess.of(machine().host, keys, { rocketmqHome: '/home', users }) as NodeAccess;
    expect(asks(broker, ['admin', 'p'])).toBe(false);
    users.createUser('admin', { password: 'other', userType: 'Super' });
    expect(asks(broker, ['admin', 'other'])).toBe(true);
  });

  it('reloads ACL 1.0 files and keeps the accounts if one is invalid', async () => {
    const { files, second, warnings, host: node } = machine();
    files.set('/home/conf/plain_acl.yml', admin('rocketmq', 'secret-1'));
    const access = NodeAccess.of(node, { ...off, aclEnable: true }, { rocketmqHome: '/home' }) as NodeAccess;
    await access.start();
    expect(asks(access, ['rocketmq', 'secret-1'])).toBe(true);
    files.set('/home/conf/acl/more.yml', admin('operator', 'secret-2'));
    expect(asks(access, ['operator', 'secret-2'])).toBe(false);
    second();
    expect(asks(access, ['operator', 'secret-2'])).toBe(true);
    files.set('/home/conf/plain_acl.yml', 'accounts: 7');
    second();
    second();
    expect(warnings).toEqual(['failed to reload plain_acl.yml; keeping the previous accounts']);
    for (let seconds = 0; seconds < 60; seconds++) second();
    expect(warnings).toHaveLength(3);
    expect(asks(access, ['rocketmq', 'secret-1'])).toBe(true);
    files.delete('/home/conf/plain_acl.yml');
    second();
    expect(asks(access, ['rocketmq', 'secret-1'])).toBe(false);
    expect((access.interceptor(request(26), peer) as Response).code).toBe(16);
  });

  it('logs granted requests with auditGrants', () => {
    const lines: object[] = [];
    const log = { ...silentLog, info: (line: object) => void lines.push(line) };
    const keys = { ...off, authenticationEnabled: true, initAuthenticationUser: '{"username":"admin","password":"p"}' };
    for (const auditGrants of [false, true]) {
      const access = NodeAccess.of({ ...machine().host, log }, { ...keys, auditGrants }, {}) as NodeAccess;
      expect(asks(access, ['admin', 'p'])).toBe(true);
    }
    const line = { audit: 'granted', user: 'admin', request: RequestCode.GET_BROKER_CONFIG, from: peer.remote };
    expect(lines).toEqual([{ ...line, reason: 'Super' }]);
  });

  it('fails to start with an invalid file', async () => {
    const { files, host: node } = machine();
    files.set('/home/conf/plain_acl.yml', 'accounts: 7');
    const access = NodeAccess.of(node, { ...off, aclEnable: true }, { rocketmqHome: '/home' }) as NodeAccess;
    await expect(access.start()).rejects.toThrow('accounts is not a list');
  });
});
