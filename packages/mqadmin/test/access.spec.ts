import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Producer } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

const ADMIN = ['--accessKey', 'admin', '--secretKey', 'secret'];

describe('mqadmin and the client with access control', () => {
  let mq: LiveCluster;
  const run = (...argv: string[]) => mqadmin(...argv, '-n', mq.nameServers, ...ADMIN);
  const everywhere = ['-c', 'DefaultCluster'];
  const sendAs = async (accessKey: string, secretKey: string): Promise<string> => {
    const producer = new Producer({
      nameServers: mq.nameServers,
      credentials: { accessKey, secretKey },
    });
    try {
      return (await producer.send({ topic: 'orders', body: 'a book' })).brokerName;
    } catch (error) {
      return String((error as { responseCode?: number }).responseCode);
    } finally {
      await producer.stop();
    }
  };

  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({
        brokerProperties: {
          authenticationEnabled: 'true',
          authorizationEnabled: 'true',
          initAuthenticationUser: '{"username":"admin","password":"secret"}',
          innerClientAuthenticationCredentials: '{"accessKey":"admin","secretKey":"secret"}',
        },
      });
    }),
  );
  afterAll(virtual.run(() => mq?.stop()));

  it(
    'sets, lists and deletes a quota',
    virtual.run(async () => {
      const update = async (...rates: string[]) => (await run('updateQuota', ...everywhere, '-u', '*', ...rates)).code;
      expect(await update()).not.toBe(0);
      expect([
        await update('--sentBytes', '1000', '--changes', '5'),
        await update('--readBytes', '0', '--changes', '-1'),
      ]).toEqual([0, 0]);
      expect((await run('listQuota', ...everywhere)).out).toMatch(/\* +- +1000 +unlimited +-/);
      expect((await run('deleteQuota', ...everywhere, '-u', '*')).code).toBe(0);
      expect((await run('listQuota', ...everywhere)).out).not.toContain('*');
    }),
  );

  it(
    'exports the users to a private file, and imports only such a file',
    virtual.run(async () => {
      const directory = mkdtempSync(join(tmpdir(), 'users-'));
      const file = join(directory, 'users.json');
      const master = (await mq.admin.replicaGroup('broker-a'))?.masterAddress as string;
      const move = (...command: string[]) => run(...command, '-b', master, '-f', file);
      try {
        for (const text of ['{"users":[]}', '{"password":sesame}', 'null']) {
          writeFileSync(file, text);
          expect((await move('importUsers')).error).toContain('is not a complete file');
        }
        const policies = [{ entries: [{ resource: 'Topic:*_log', actions: ['Sub'], decision: 'Allow' }] }];
        writeFileSync(
          file,
          JSON.stringify({ users: [{ username: 'audit', password: 'p', policies }], hasPolicies: true }),
        );
        expect((await move('importUsers', '--dry-run')).error).toContain('the user audit is invalid');
        await run('createUser', '-b', master, '-u', 'kept', '-p', 'sesame');
        expect((await move('exportUsers', '--overwrite')).code).toBe(0);
        expect(statSync(file).mode & 0o777).toBe(0o600);
        await run('deleteUser', '-b', master, '-u', 'kept');
        await run('createUser', '-b', master, '-u', 'surplus', '-p', 'sesame');
        expect((await move('importUsers', '--dry-run')).out).toContain('write kept and delete surplus');
        expect((await move('importUsers')).out).toContain('wrote kept and deleted surplus');
        expect((await move('importUsers')).out).toContain('wrote no user and deleted no user');

        const denying = (resource: string) => ({ resource, actions: ['Sub'], decision: 'Deny' });
        const exported = JSON.parse(readFileSync(file, 'utf8'));
        exported.users.find(({ username }: { username: string }) => username === 'kept').policies = [
          { policyType: 'Custom', entries: [denying('Topic:a;Topic:b'), denying('Topic:c')] },
        ];
        writeFileSync(file, JSON.stringify(exported));
        expect(await move('importUsers')).toMatchObject({ code: 0, error: expect.stringContaining('is left out') });
        expect((await run('getAcl', '-b', master, '-s', 'User:kept')).out).toContain('Topic:c');
        const mistyped = await run(
          'createAcl',
          '-b',
          master,
          '-s',
          'User:kept',
          '-r',
          'Topic:a，Topic:b',
          '-a',
          'Sub',
          '-d',
          'Deny',
        );
        expect(mistyped.error).toContain('can never match');
        await run('deleteAcl', '-b', master, '-s', 'User:kept');
      } finally {
        rmSync(directory, { recursive: true });
      }
    }),
  );

  it(
    'grants, shows and revokes the send permission of a user',
    virtual.run(async () => {
      expect((await run('updateTopic', '-t', 'orders', ...everywhere)).code).toBe(0);
      expect((await mqadmin('brokerStatus', ...everywhere, '-n', mq.nameServers)).code).toBe(1);
      expect(await sendAs('shop', 'wrong')).toBe('16');
      const created = await run('createUser', ...everywhere, '-u', 'shop', '-p', 'sesame');
      expect([created.code, created.out]).toEqual([
        0,
        expect.stringMatching(/create user to 127\.0\.0\.1:\d+ success\./),
      ]);
      expect(await sendAs('shop', 'sesame')).toBe('16');
      const rule = ['-r', 'Topic:orders', '-a', 'Pub', '-d', 'Allow'];
      expect((await run('createAcl', ...everywhere, '-s', 'User:shop', ...rule)).code).toBe(0);
      expect(await sendAs('shop', 'sesame')).toBe('broker-a');
      expect((await run('listAcl', ...everywhere)).out).toMatch(/^User:shop +\w+ +Topic:orders +Pub +Allow$/im);
      expect((await run('listUser', ...everywhere)).out).toMatch(/^shop +\*{6} +Normal +enable$/im);
      expect((await run('deleteAcl', ...everywhere, '-s', 'User:shop')).code).toBe(0);
      expect((await run('deleteUser', ...everywhere, '-u', 'shop')).code).toBe(0);
      expect(await sendAs('shop', 'sesame')).toBe('16');
    }),
  );
});
