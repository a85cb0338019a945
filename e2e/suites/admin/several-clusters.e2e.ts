import type { Admin } from '@batonmq/admin';
import { freePorts } from 'batonmq';
import { startMqconsole, type ConsoleProcess } from '../../harness/console-process';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, startAll, type ServerProcess } from '../../harness/deployment';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { runCommand } from '../../harness/run-command';
import { cliOf } from '../../harness/test-process';

const LIMIT_MS = 60_000;
const NODE = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const CREDENTIALS = { innerClientAuthenticationCredentials: JSON.stringify(NODE) };
const ACCESS = { ...CREDENTIALS, authenticationEnabled: true, authorizationEnabled: true };
const DOCTOR = 'doctor --grace-period 0';

// All clusters share a name server and the cluster credentials. Shop (broker-a, broker-b) and Logs (logs-a) also share
// a controller, and Pay (pay-a) has its own. Controllers have no access control. Each test continues from the last.
describe('the tools with several clusters', () => {
  let directory: string;
  let deployment: Deployment;
  let nameServer: string;
  let admin: Admin;
  let shopController: ServerProcess;
  let payController: ServerProcess;
  let brokerB: ServerProcess;
  let logs: ServerProcess;
  let pay: ServerProcess;
  let operatorPort: number;
  const consoles: ConsoleProcess[] = [];

  async function mqadmin(line: string, user = 'cluster') {
    const common = ['-n', nameServer, '--accessKey', user, '--secretKey', `${user}-secret`];
    const args = [cliOf('mqadmin'), ...line.split(' '), ...common];
    const { code, stdout, stderr } = await runCommand(process.execPath, args, { limitMs: LIMIT_MS });
    return { code, text: stdout + stderr };
  }

  async function must(line: string, user?: string): Promise<string> {
    const { code, text } = await mqadmin(line, user);
    if (code !== 0) throw new Error(`${line} ended with ${code}: ${text}`);
    return text;
  }

  const failure = (text: RegExp) => ({ code: 1, text: expect.stringMatching(text) });

  async function openConsole(user: string, ...flags: string[]) {
    const running = await startMqconsole(nameServer, '--login', ...flags);
    consoles.push(running);
    let cookie = '';
    const call = async (name: string, input?: object) => {
      const headers = { cookie, 'content-type': 'application/json' };
      const post = input && { method: 'POST', body: JSON.stringify(input) };
      const response = await fetch(`${running.url}/api/${name}`, { headers, ...post });
      cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
      return { status: response.status, text: await response.text() };
    };
    return { call, login: await call('login', { username: user, password: `${user}-secret` }) };
  }

  /** Creates a FIFO topic on broker-b alone, and a FIFO group that has read it. */
  async function readOnOneGroup(topic: string, group: string): Promise<void> {
    await must(`updateTopic -b ${brokerB.address} -t ${topic} -a +message.type=FIFO`);
    await admin.groups.save(brokerB.address, { groupName: group, consumeMessageOrderly: true });
    await admin.groups.commit(brokerB.address, group, { topic, brokerName: 'broker-b', queueId: 0 }, 0);
  }

  beforeAll(async () => {
    directory = await temporaryDirectory('several-clusters');
    deployment = new Deployment(directory);
    const { names } = await deployment.nameServers(1, 0);
    names[0]!.configure(ACCESS);
    nameServer = names[0]!.address;
    shopController = (await deployment.controllers(1)).processes[0]!;
    payController = (await deployment.controllers(1, CREDENTIALS)).processes[0]!;
    const group = async (brokerClusterName: string, brokerName: string, { address }: ServerProcess, count = 1) => {
      const username = brokerClusterName.toLowerCase();
      const initAuthenticationUser = JSON.stringify({ username, password: `${username}-secret` });
      const keys = { ...ACCESS, brokerClusterName, brokerName, initAuthenticationUser };
      return (await deployment.brokers(count, nameServer, address, keys))[0]!;
    };
    await group('Shop', 'broker-a', shopController, 2);
    brokerB = await group('Shop', 'broker-b', shopController);
    logs = await group('Logs', 'logs-a', shopController);
    pay = await group('Pay', 'pay-a', payController);
    operatorPort = (await freePorts(1))[0]!;
    pay.configure({ operatorPort });
    await startAll(deployment.processes);
    admin = deployment.admin(nameServer, shopController.address, { credentials: NODE });
    await groupWhen(admin, '2 in sync', inSync(2), LIMIT_MS);
    await eventually(LIMIT_MS, 'all brokers', async () => (await admin.brokers.find()).length === 5);
  });
  afterAll(async () => {
    await Promise.all(consoles.map((one) => one.stop()));
    await deployment.stop();
    await removeTemporaryDirectory(directory);
  });

  it('names the credentials that a controller lacks, which are all that it needs', async () => {
    const { masterBrokerId } = await groupWhen(admin, '2 in sync', inSync(2));
    const elect = `electMaster -a ${shopController.address} -c Shop -bn broker-a -b ${3 - masterBrokerId!}`;
    expect(await mqadmin(elect)).toEqual(failure(/innerClientAuthenticationCredentials/));
    expect(await mqadmin(`${DOCTOR} -c Shop`)).toEqual(failure(/innerClientAuthenticationCredentials/));
    shopController.configure(CREDENTIALS);
    await shopController.kill('SIGTERM');
    await shopController.start();
    await eventually(LIMIT_MS, 'a healthy cluster', () => must(`${DOCTOR} -c Shop`));
    await must(elect);
    await groupWhen(admin, '2 in sync', inSync(2), LIMIT_MS);
  });

  it("accepts the signatures of a broker's own stop check", async () => {
    const verdict = await (await fetch(`http://127.0.0.1:${operatorPort}/isSafeToStop`)).text();
    expect(verdict).toContain((await admin.stopRisks(pay.address))[0]!.text);
  });

  it('checks each cluster in turn, or one with its own administrator', async () => {
    const each = /^Cluster Logs:.* 1 replica group.*Cluster Pay:.* 1 replica group.*Cluster Shop:.* 2 replica groups/s;
    expect(await must('doctor -b pay-a,broker-b')).toMatch(each);
    expect(await must(`doctor -a ${payController.address}`)).toMatch(each);
    expect(await must('doctor --cluster Pay --probe', 'pay')).toMatch(/1 broker,.* 1 test message: 0 problems/);
    expect(await mqadmin(`${DOCTOR} --cluster Typo`)).toEqual(failure(/no broker of the cluster Typo/));
    expect(await mqadmin(`${DOCTOR} -a 127.0.0.1:1`)).toEqual({ code: 2, text: expect.stringContaining('--cluster') });
  });

  it("asks for the console's cluster, and accepts only the users of that one", async () => {
    expect((await openConsole('pay')).login).toEqual({
      status: 409,
      text: expect.stringMatching(/Logs, Pay, Shop.*--cluster/),
    });
    expect((await openConsole('pay', '--cluster', 'Pay')).login.status).toBe(200);
    expect((await openConsole('shop', '--cluster', 'Pay')).login.status).toBe(401);
  });

  it("keeps the console's changes in its cluster", async () => {
    for (const { address } of [logs, pay]) {
      await admin.access.createUser(address, { username: 'app', password: 'old' });
      await admin.createTopic(address, 'events', 1);
    }
    const { call } = await openConsole('cluster', '--cluster', 'Logs');
    const done = { status: 200, text: '{}' };
    expect((await call('topology')).text).not.toMatch(/broker-a|pay-a/);
    expect(await call('deleteUser', { username: 'app' })).toEqual(done);
    expect(await admin.access.users(pay.address)).toContainEqual(expect.objectContaining({ username: 'app' }));
    const message = { topic: 'events', body: 'x', keys: [], properties: {}, trace: false };
    for (let count = 0; count < 10; count++) {
      expect((await call('sendMessage', message)).text).toContain('logs-a');
    }
    expect(await call('deleteTopic', { name: 'events' })).toEqual(done);
    expect(await admin.topics.clustersOf('events')).toEqual(['Pay']);
    const { masterEpoch, masterBrokerId } = await groupWhen(admin, '2 in sync', inSync(2));
    const foreign = { cluster: 'Shop', brokerName: 'broker-a', brokerId: 3 - masterBrokerId!, masterEpoch };
    expect((await call('switchMaster', foreign)).status).toBe(404);
  });

  it("keeps another cluster's route when a topic is deleted at an address", async () => {
    await admin.createTopic(logs.address, 'events', 1);
    await admin.topics.delete('events', { address: `127.0.0.1:${logs.port - 2}` });
    expect(await admin.topics.clustersOf('events')).toEqual(['Pay']);
  });

  it('lets a team manage its topic and group with rights only on those', async () => {
    await must('createUser -c Shop -u team -p team-secret');
    await must('createAcl -c Shop -s User:team -r Topic:team*,Group:team* -a Create,Update,Get,Delete -d Allow');
    await eventually(LIMIT_MS, 'the name server knows the policy', () => must('updateTopic -c Shop -t teamT', 'team'));
    await must('updateSubGroup -c Shop -g teamG -r 3', 'team');
    expect(await must('updateSubGroup -c Shop -g teamG -o true', 'team')).toContain('retryMaxTimes=3');
    await must('updateTopicPerm -c Shop -t teamT -p 6', 'team');
    await must('setConsumeMode -c Shop -t teamT -g teamG -m POP', 'team');
    await must('resetOffsetByTime -g teamG -t teamT -s 0', 'team');
    await must('consumerProgress -c Shop -g teamG -t teamT', 'team');
    await must('topicStatus -t teamT', 'team');
    expect(await must('deleteSubGroup -c Shop -g teamG', 'team')).toContain('%DLQ%teamG exists, it remains');
    await must('deleteTopic -c Shop -t teamT', 'team');
    expect(await admin.hasRoute(nameServer, 'teamT')).toBe(false);
    expect((await mqadmin('updateSubGroup -c Shop -g others', 'team')).code).toBe(1);
  });

  it("brings a topic's groups to another replica group, but not to another cluster", async () => {
    await readOnOneGroup('steps', 'ledger');
    await readOnOneGroup('moves', 'journal');
    await must('updateTopic -c Shop -t steps');
    const { call } = await openConsole('shop', '--cluster', 'Shop');
    await call('createTopic', {
      name: 'moves',
      cluster: 'Shop',
      readQueueNums: 8,
      writeQueueNums: 8,
      perm: 6,
      messageType: 'FIFO',
    });
    const { address } = (await admin.brokers.masters({ brokerName: 'broker-a' }))[0]!;
    for (const [topic, group] of Object.entries({ steps: 'ledger', moves: 'journal' })) {
      expect(await admin.topics.config(address, topic)).toMatchObject({
        perm: 6,
        attributes: { 'message.type': 'FIFO' },
      });
      expect(await admin.topics.groupsAt(address, topic)).toEqual([group]);
      expect(await admin.groups.findConfig(address, group)).toMatchObject({ consumeMessageOrderly: true });
    }
    await must('updateTopic -c Pay -t steps');
    expect(await admin.groups.findConfig(pay.address, 'ledger')).toBeUndefined();
  });

  it('says which step remains for a group on which the user has no rights', async () => {
    await readOnOneGroup('teamU', 'audit');
    const step = /success.*a step remains.*resetOffsetByTime -b \S+ -g audit -t teamU -s 0/s;
    expect(await mqadmin('updateTopic -c Shop -t teamU', 'team')).toEqual(failure(step));
  });

  it('names a stopped group that a change misses, but not in another cluster', async () => {
    await brokerB.kill();
    await eventually(LIMIT_MS, 'it is unregistered', async () => !(await admin.clusterInfo()).brokers.has('broker-b'));
    const update = 'updateBrokerConfig -k fileReservedTime -v 50';
    for (const line of [`${update} -c Shop`, 'resetOffsetByTime -g journal -t moves -s 0', 'cleanUnusedTopic']) {
      expect(await mqadmin(line)).toEqual(failure(/not applied to broker-b/));
    }
    await must(`${update} -c Logs`);
  });

  it('reports a dead controller and a dead cluster where they belong', async () => {
    await Promise.all([payController.kill(), logs.kill()]);
    await eventually(LIMIT_MS, 'both are reported', async () => {
      const findings = JSON.parse((await mqadmin(`${DOCTOR} --json`)).text) as { cluster: string; kind: string }[];
      const clustersWith = (wanted: string) =>
        findings.flatMap(({ cluster, kind }) => (kind === wanted ? cluster : []));
      expect(clustersWith('no-quorum')).toEqual(['Pay']);
      expect(clustersWith('group-down')).toEqual(['Logs', 'Shop']);
      return true;
    });
  });
});
