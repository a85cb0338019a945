import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { javaClient, type Client, type ProgramArguments } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import { MqAdmin } from '../../harness/mqadmin';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const COUNT = 300;
const inner = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const admin = { username: 'admin', password: 'admin-secret' };
const shop = { accessKey: 'shop', secretKey: 'shop-secret' };

interopSuite('access control with the Java client and mqadmin', ['jdk', 'maven'], () => {
  let directory: string;
  let cluster: LocalCluster;
  let java: Client;
  let tool: MqAdmin;

  beforeAll(async () => {
    directory = await temporaryDirectory('access');
    const home = join(directory, 'java');
    mkdirSync(home);
    java = await javaClient('client-5.4.0', home);
    tool = await MqAdmin.in(join(directory, 'mqadmin'));
    mkdirSync(join(directory, 'mqadmin', 'conf'));
    const yaml = `accessKey: ${admin.username}\nsecretKey: ${admin.password}\n`;
    writeFileSync(join(directory, 'mqadmin', 'conf', 'tools.yml'), yaml);
    const keys = {
      authenticationEnabled: 'true',
      authorizationEnabled: 'true',
      initAuthenticationUser: JSON.stringify(admin),
      innerClientAuthenticationCredentials: JSON.stringify(inner),
    };
    cluster = new LocalCluster({
      directory: join(directory, 'cluster'),
      nameServers: 1,
      brokers: 2,
      brokerProperties: keys,
      namesrvProperties: keys,
      credentials: inner,
    });
    await cluster.start();
    await cluster.createTopic('orders', 4);
  });

  afterAll(async () => {
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  });

  const send = async (args: ProgramArguments): Promise<unknown> => {
    const target = { namesrv: cluster.namesrvAddress, group: 'writers', count: 1, rate: 1, giveUpMs: 4000 };
    const producer = java.producer({ ...target, ...args }, () => {});
    try {
      const { acked } = await producer.first('done', 120_000);
      return acked;
    } finally {
      producer.kill();
    }
  };

  it('applies users and ACLs from mqadmin to every broker', async () => {
    const run = (command: string, ...args: string[]): Promise<string> =>
      tool.run(command, '-n', cluster.namesrvAddress, '-c', 'DefaultCluster', ...args);
    const made = await run('createUser', '-u', shop.accessKey, '-p', shop.secretKey, '-t', 'Normal');
    expect(made.match(/create user to .* success/g)).toHaveLength(2);
    const permissions = ['-r', 'Topic:orders,Group:readers', '-a', 'Pub,Sub', '-d', 'Allow'];
    const allowed = await run('createAcl', '-s', `User:${shop.accessKey}`, ...permissions);
    expect(allowed.match(/create acl to .* success/g)).toHaveLength(2);
    expect(await run('listUser')).toMatch(/shop\s+shop-secret\s+Normal\s+enable/);
    expect(await run('getAcl', '-s', `User:${shop.accessKey}`)).toContain('Topic:orders');
  });

  it('allows an authorized user, before and after a failover', async () => {
    const target = { namesrv: cluster.namesrvAddress, topic: 'orders', ...shop };
    const consumed = new Set<unknown>();
    const consumer = java.consumer({ ...target, group: 'readers' }, (event) => {
      if (event.event === 'consumed') consumed.add(event['n']);
    });
    let acknowledged = 0;
    const load = { group: 'writers', count: COUNT, rate: 30, giveUpMs: 120_000 };
    const producer = java.producer({ ...target, ...load }, (event) => {
      if (event.event === 'ack') acknowledged += 1;
    });
    try {
      await eventually(120_000, 'the first messages', () => acknowledged > COUNT / 10);
      await cluster.kill((await cluster.masterNode()).name);
      expect(await producer.first('done', 180_000)).toMatchObject({ acked: COUNT, gaveUp: 0 });
      await eventually(90_000, 'all messages', () => consumed.size === COUNT);
    } finally {
      producer.kill();
      consumer.kill();
    }
  });

  it.each([
    ['an anonymous client', { topic: 'orders' }],
    ['a wrong secret', { topic: 'orders', ...shop, secretKey: 'guessed' }],
    ['a user without permission on the topic', { topic: 'bills', ...shop }],
  ])('rejects %s', async (_, args) => expect(await send(args)).toBe(0));
});
