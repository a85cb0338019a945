import { appendFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TopicStatus } from '@batonmq/admin';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { Sandbox } from '../../harness/sandbox';
import { shellBlocksOf } from '../../harness/shell-sections';
import type { TestProcess } from '../../harness/test-process';

const BLOCKS = shellBlocksOf('docs/operations/manual.md');
const LIMIT_MS = 45_000;
const ACCESS = `authenticationEnabled=true
authorizationEnabled=true
innerClientAuthenticationCredentials={"accessKey":"cluster","secretKey":"cluster-secret"}
`;
const FIRST_USER = 'initAuthenticationUser={"username":"admin","password":"first"}\n';

/** The consumer groups of programs/node/mixed-traffic.mjs. `Strict` has an order list. */
const READERS = [
  { group: 'billing', topic: 'Orders', isFifo: false },
  { group: 'audit', topic: 'Orders', isFifo: false },
  { group: 'ledger', topic: 'Steps', isFifo: true },
  { group: 'journal', topic: 'Strict', isFifo: true },
];
const TOPICS = ['Orders', 'Steps', 'Strict'];
const STREAMS = ['Orders remoting', 'Orders grpc', 'Steps grpc', 'Strict grpc', 'Strict remoting'];
/** A stream uses all its keys in so many messages. */
const ROUND = 96;

/** An acknowledged send has a topic, and a delivery a group. */
interface TrafficEvent {
  readonly topic?: string;
  readonly group?: string;
  readonly body: string;
}

const block = (heading: string, index = 0): string => BLOCKS.get(heading)![index]!;
const forEachTopic = (commands: string): string[] => TOPICS.map((topic) => commands.replaceAll('Orders', topic));

const createReader = ({ group, topic, isFifo }: (typeof READERS)[number]): string => `
  mqadmin updateSubGroup -c DefaultCluster -g ${group} -o ${isFifo}
  mqadmin updateTopic -c DefaultCluster -t ${topic} ${isFifo ? '-a +message.type=FIFO' : ''}
  mqadmin resetOffsetByTime -g ${group} -t ${topic} -s 0`;

/** Follows the manual in one cluster with access control, a proxy and traffic. Each test continues from the last. */
export function proceduresUnderTraffic(): void {
  let directory: string;
  let sandbox: Sandbox;
  let traffic: TestProcess;
  let password = 'first';

  async function run(commands: string): Promise<string> {
    const secrets = `export MQADMIN_ACCESS_KEY=admin MQADMIN_SECRET_KEY=${password} CLUSTER_KEY=cluster CLUSTER_SECRET=cluster-secret`;
    const { code, stdout, stderr } = await sandbox.run(`set -e; ${secrets}\n${block('Shell setup')}${commands}`);
    if (code !== 0) throw new Error(`exit code ${code}:\n${commands}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  function events(): TrafficEvent[] {
    const lines = traffic.stdout.split('\n').slice(0, -1);
    return lines.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as TrafficEvent);
  }
  const receivedBy = (group: string) => new Set(events().flatMap((one) => (one.group === group ? one.body : [])));

  async function soon(what: string, check: () => Promise<void> | void): Promise<void> {
    const passes = async (): Promise<boolean> => {
      await check();
      return true;
    };
    await eventually(LIMIT_MS, what, passes, 2000).catch((cause: unknown) => {
      throw new Error(`${String(cause)}\nthe clients last said:\n${traffic.stderr.slice(-2000)}`, { cause });
    });
  }

  async function everyStreamSends(count: number): Promise<void> {
    const from = events().length;
    await soon('every producer sends', () => {
      const sent = events()
        .slice(from)
        .map(({ topic, body }) => `${topic} ${body}`);
      expect(STREAMS.filter((stream) => sent.filter((one) => one.startsWith(stream)).length < count)).toEqual([]);
    });
  }

  async function expectNoLoss(): Promise<void> {
    await run('rm -f audit.paused');
    const sent = events();
    for (const { group, topic } of READERS) {
      await soon(`${group} has all messages`, () => {
        const received = receivedBy(group);
        expect(sent.filter((one) => one.topic === topic && !received.has(one.body))).toEqual([]);
      });
    }
    expect(await run(block('Check health'))).toMatch(/: 0 problems/);
  }

  /** Waits for a round of traffic of which the added queues get at least two thirds of their fair share. */
  async function expectShare(isAdded: (queue: TopicStatus['queues'][number]) => boolean, share: number): Promise<void> {
    const sum = (queues: TopicStatus['queues']): number => queues.reduce((all, { maxOffset }) => all + maxOffset, 0);
    const countsOf = async (topic: string) => {
      const { queues } = JSON.parse(await run(`mqadmin topicStatus -t ${topic} --json`)) as TopicStatus;
      return { added: sum(queues.filter(isAdded)), all: sum(queues) };
    };
    const checks = TOPICS.map((topic) =>
      soon(`the added queues of ${topic} get their share`, async () => {
        const before = await countsOf(topic);
        await everyStreamSends(ROUND);
        const after = await countsOf(topic);
        expect((after.added - before.added) / (after.all - before.all)).toBeGreaterThan((share * 2) / 3);
      }),
    );
    await Promise.all(checks);
  }

  async function endOffsetsAt(brokerName: string): Promise<number[]> {
    const { queues } = JSON.parse(await run('mqadmin topicStatus -t Orders --json')) as TopicStatus;
    const offsets = queues.filter((queue) => queue.brokerName === brokerName).map(({ maxOffset }) => maxOffset);
    expect(offsets).not.toEqual([]);
    return offsets;
  }

  function configure(conf: string): void {
    for (const file of readdirSync(conf)) appendFileSync(join(conf, file), ACCESS + FIRST_USER);
    // With this ratio no message counts as recent, so a group without an offset would skip its backlog.
    for (const n of [0, 1]) {
      appendFileSync(join(conf, `broker-n${n}.conf`), `machineName=m${n}\naccessMessageInMemoryMaxRatio=0\n`);
    }
    writeFileSync(join(conf, 'namesrv.conf'), `${ACCESS}orderMessageEnable=true\n`);
    writeFileSync(join(conf, 'proxy.conf'), ACCESS);
  }

  beforeAll(async () => {
    directory = await temporaryDirectory('operations');
    const build = [join(E2E_ROOT, '../tools/distribution/build.mjs'), '--out', directory, '--skip-packages'];
    await mustRun(process.execPath, build, { limitMs: 60_000 });
    configure(join(directory, 'batonmq/conf/controller/cluster-3n-independent'));
    sandbox = await Sandbox.open(join(directory, 'batonmq'), { hasReadOnlyConfiguration: true });
    await run('mkdir -p data; mount -t tmpfs -o size=2g tmpfs data');
    await run(block('Start the practice cluster').replace('mqnamesrv', 'mqnamesrv -c $CONF/namesrv.conf'));
    await run('start mqproxy proxy');
    await run('mqadmin updateUser -c DefaultCluster -u admin -p second; sed -i /initAuthenticationUser/d $CONF/*.conf');
    password = 'second';
    const resources = [...TOPICS.map((topic) => `Topic:${topic}`), ...READERS.map(({ group }) => `Group:${group}`)];
    await run('mqadmin createUser -c DefaultCluster -u shop -p shop-secret');
    await run(`mqadmin createAcl -c DefaultCluster -s User:shop -r ${resources.join()} -a Pub,Sub -d Allow`);
    await run(READERS.map(createReader).join(''));
    await run('mqadmin updateTopic -c DefaultCluster -t Strict -o true');
    await run("until grep -q 'startup successfully' proxy.out; do sleep 1; done");
    traffic = sandbox.start(`node '${join(E2E_ROOT, 'programs/node/mixed-traffic.mjs')}'`);
    await everyStreamSends(1);
  });
  afterAll(async () => {
    await sandbox.close();
    await removeTemporaryDirectory(directory);
  });

  it('adds a group while a consumer group is paused', async () => {
    await run('touch audit.paused');
    await run(block('Add a group', 0) + block('Add a group', 1));
    await run(forEachTopic(block('Add a group', 2)).join('').replace('Strict', 'Strict -o true'));
    expect(await run('mqadmin updateOrderConf -m get -t Strict')).toContain('[broker-a:8;broker-b:8]');
    await expectShare(({ brokerName }) => brokerName === 'broker-b', 1 / 2);
    await expectNoLoss();
  });

  it('restarts the brokers, keeps the order, and ends with one master on each machine', async () => {
    const from = events().length;
    const restart = block('Restart the brokers');
    const ofSecondGroup = (block('Shell setup') + restart)
      .replaceAll(/broker-[an]/g, 'broker-b')
      .replaceAll(':309', ':319');
    await Promise.all([run(restart), run(ofSecondGroup)]);
    await run(block('Restart the brokers', 1));
    const groups = await run('mqadmin getSyncStateSet -a "$CONTROLLERS" -c DefaultCluster');
    expect(groups.match(/(?<=MasterAddr\s+\S+:3\d9)\d\d/g)?.sort()).toEqual(['11', '21']);
    const during = events().slice(from);
    await expectNoLoss();
    const byKey = (bodies: string[]) => bodies.sort((a, b) => a.split(' ')[0]!.localeCompare(b.split(' ')[0]!));
    for (const { group, topic } of READERS.filter(({ isFifo }) => isFifo)) {
      const sent = during.flatMap((one) => (one.topic === topic ? one.body : []));
      expect(byKey([...receivedBy(group)].filter((body) => sent.includes(body)))).toEqual(byKey(sent));
    }
  });

  it('adds queues while a consumer group is paused', async () => {
    await run('touch audit.paused');
    await run(forEachTopic(block('Change the number of queues', 0)).join(''));
    await expectShare(({ queueId }) => queueId >= 8, 1 / 3);
  });

  it('removes queues, which stay readable until the paused group has read them', async () => {
    const readCountsOf = async (topic: string): Promise<number[]> => {
      const route = await run(`mqadmin topicRoute -t ${topic}`);
      return [...route.matchAll(/"readQueueNums": *(\d+)/g)].map(([, count]) => Number(count));
    };
    await run(forEachTopic(block('Change the number of queues', 1)).join(''));
    await everyStreamSends(ROUND);
    expect(await readCountsOf('Orders')).toEqual([12, 12]);

    await expectNoLoss();
    for (const topic of TOPICS) {
      await soon(`the queues of ${topic} are gone`, async () => expect(await readCountsOf(topic)).toEqual([4, 4]));
    }
    await everyStreamSends(10);
    await expectNoLoss();
  });

  it('retires a group', async () => {
    await run('mqadmin updateOrderConf -m put -t Strict -v broker-b:4');
    await run(block('Retire a group', 0));
    // A message that arrives after the drain is lost only if the brokers stop before its delivery, which is rare.
    const drained = await endOffsetsAt('broker-a');
    await everyStreamSends(ROUND);
    expect(await endOffsetsAt('broker-a')).toEqual(drained);
    await run(block('Retire a group', 1));
    await everyStreamSends(ROUND);
    await expectNoLoss();
  });
}
