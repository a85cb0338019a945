import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { RequestCode } from '@batonmq/remoting';
import { AuthBrokerFixture } from './auth-broker-fixture';

const account = (name: string, topic: string): string =>
  `accounts:\n  - { accessKey: ${name}, secretKey: ${name}-secret, topicPerms: [${topic}=PUB] }\n`;

describe('a broker with ACL 1.0 files', () => {
  let rocketmqHome: string;
  let work: AuthBrokerFixture;
  const write = (name: string, text: string): void => {
    writeFileSync(`${rocketmqHome}/next`, text);
    renameSync(`${rocketmqHome}/next`, `${rocketmqHome}/conf/${name}`);
  };
  const may = async (user: string | undefined, topic: string): Promise<boolean> =>
    (await work.as(user).send(topic, 'x')).code === 0;

  beforeEach(() => {
    rocketmqHome = mkdtempSync(`${tmpdir()}/broker-home-`);
    mkdirSync(`${rocketmqHome}/conf/acl`, { recursive: true });
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await work.end();
    rmSync(rocketmqHome, { recursive: true });
  });

  it('reloads them unless one is invalid', async () => {
    write('plain_acl.yml', account('the-shop', 'orders'));
    const off = { authenticationEnabled: 'false', authorizationEnabled: 'false' };
    work = new AuthBrokerFixture({ ...off, aclEnable: 'true', rocketmqHome });
    const errors = jest.spyOn(work.host.log, 'error');
    await work.start();
    expect([await may('the-shop', 'orders'), await may('the-shop', 'bills')]).toEqual([true, false]);
    write('plain_acl.yml', account('the-shop', 'bills'));
    await work.until('the new right', () => may('the-shop', 'bills'));
    expect(await may('the-shop', 'orders')).toBe(false);
    write('plain_acl.yml', 'accounts: [');
    await work.until('a complaint', async () => errors.mock.calls.some(([, text]) => text.includes('plain_acl.yml')));
    expect([await may('the-shop', 'bills'), await may(undefined, 'bills')]).toEqual([true, false]);
    write('plain_acl.yml', 'globalWhiteRemoteAddresses: [127.0.0.1]');
    await work.until('the white list', () => may(undefined, 'bills'));
  });

  it('keeps migrating the accounts of all files until they are removed there', async () => {
    write('plain_acl.yml', `${account('the-shop', 'orders')}globalWhiteRemoteAddresses: [127.0.0.1]`);
    write('acl/more.yml', account('the-bank', 'bills'));
    work = new AuthBrokerFixture({ migrateAuthFromV1Enabled: 'true', rocketmqHome });
    await work.start();
    const both = async (): Promise<boolean[]> => [await may('the-shop', 'orders'), await may('the-bank', 'bills')];
    expect(await both()).toEqual([true, true]);
    expect([await may('the-shop', 'bills'), await may(undefined, 'bills')]).toEqual([false, false]);
    for (const username of ['the-shop', 'the-bank']) {
      await work.as('admin').invoke(RequestCode.AUTH_DELETE_USER, { username });
    }
    write('acl/more.yml', '');
    await work.restart();
    await work.until('a new connection', () => may('admin', 'orders').catch(() => false));
    expect(await both()).toEqual([true, false]);
  });

  it('warns if there are no accounts to migrate', async () => {
    work = new AuthBrokerFixture({ migrateAuthFromV1Enabled: 'true', rocketmqHome });
    const warnings = jest.spyOn(work.host.log, 'warn');
    await work.start();
    expect(warnings).toHaveBeenCalledWith({ rocketmqHome }, expect.stringContaining('migrateAuthFromV1Enabled'));
  });
});
