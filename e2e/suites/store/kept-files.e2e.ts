/** Kept files with real processes, each broker on a volume of 48 MiB. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import type { Admin } from '@batonmq/admin';
import { Consumer, LiteConsumer, NonRetryableError, Producer, SimpleConsumer } from '@batonmq/client';
import { eventually } from '../../harness/deadline';
import { Deployment, GROUP, groupWhen, inSync, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import { NetworkLocation } from '../../harness/network-location';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { runCommand } from '../../harness/run-command';
import { cliOf } from '../../harness/test-process';

const VOLUME_MIB = 48;
const LIMIT_MS = 120_000;
/** Long enough to hold many fills on a machine of usual speed. */
const PENDING_MS = 90_000;
const BODY = Buffer.alloc(128 << 10);
const QUEUES = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };
const canMount = spawnSync('unshare', ['-Urm', 'mount', '-t', 'tmpfs', 'none', '/tmp']).status === 0;

jest.setTimeout(10 * LIMIT_MS);

let directory: string;
let deployment: Deployment;
let nameServers: string;
let brokers: ServerProcess[];
let admin: Admin;
let producer: Producer;
let clients: { stop(): Promise<unknown> }[];

const volumeOf = (broker: ServerProcess): string => join(broker.directory, 'store');

function usageOf(broker: ServerProcess): number {
  const { blocks, bavail } = statfsSync(`/proc/${broker.pid}/root${volumeOf(broker)}`);
  return 1 - bavail / blocks;
}

async function start(keys: Record<string, string> = {}): Promise<void> {
  const { names, controllers } = await deployment.nameServers(1, 1);
  nameServers = names[0]!.address;
  const own = { mappedFileSizeCommitLog: 2 << 20, messageDelayLevel: `1s ${PENDING_MS / 1000}s`, ...keys };
  brokers = await deployment.brokers(2, nameServers, controllers, own);
  for (const broker of brokers) {
    mkdirSync(volumeOf(broker));
    const script = `mount -t tmpfs -o size=${VOLUME_MIB}m none "$0" && exec "$@"`;
    broker.place = new NetworkLocation('127.0.0.1', ['unshare', '-Urm', 'sh', '-c', script, volumeOf(broker)]);
  }
  await startAll([...names, ...brokers]);
  admin = deployment.admin(nameServers, controllers);
  await groupWhen(admin, '2 in sync', inSync(2));
  producer = deployment.producer(nameServers);
}

async function createTopics(...topics: string[]): Promise<void> {
  const { address } = await masterOf(admin, brokers);
  for (const topic of topics) {
    await eventually(LIMIT_MS, `${topic} is created`, () => admin.createTopic(address, topic, 1).then(() => true));
  }
}

const mqadmin = (...words: string[]) =>
  runCommand(process.execPath, [cliOf('mqadmin'), ...words, '-n', nameServers], { limitMs: LIMIT_MS });

/** @returns the bodies that arrive, until the test ends */
async function consume(topic: string, group = `${topic}-readers`): Promise<string[]> {
  const bodies: string[] = [];
  const consumer = new Consumer({ nameServers, group, topic, from: 'first' }, ({ body }) => {
    bodies.push(body.length === BODY.length ? '' : String(body));
  });
  clients.push(consumer);
  await consumer.start();
  return bodies;
}

/**
 * Sends to a topic whose consumer keeps up. A real disk takes minutes from the first step of cleaning to the rejection
 * of sends, so this waits there. A disk that stays full fails that wait.
 */
async function fill(times: number): Promise<void> {
  await createTopics('busy');
  const received = await consume('busy');
  const earlier = (await admin.topics.status('busy')).queues[0]!.maxOffset;
  for (let sent = 0; sent < (times * VOLUME_MIB * 2 ** 20) / BODY.length;) {
    await Promise.all([1, 2, 3, 4].map(() => producer.send({ topic: 'busy', body: BODY })));
    sent += 4;
    const hasRoom = () => brokers.every((broker) => usageOf(broker) < 0.87);
    await eventually(LIMIT_MS, 'the disks have room', () => received.length + earlier + 16 >= sent && hasRoom(), 5);
  }
}

async function failOver(): Promise<void> {
  await groupWhen(admin, '2 in sync', inSync(2));
  const former = await masterOf(admin, brokers);
  await former.kill();
  brokers = brokers.filter((broker) => broker !== former);
  await groupWhen(admin, 'a new master', ({ masterAddress }) => masterAddress === brokers[0]!.address);
}

const arrives = (what: string, bodies: readonly string[]) =>
  eventually(PENDING_MS + LIMIT_MS, what, () => bodies.includes(what));

beforeEach(async () => {
  directory = await temporaryDirectory('kept');
  deployment = new Deployment(directory);
  clients = [];
});

afterEach(async () => {
  await Promise.allSettled(clients.map((client) => client.stop()));
  await deployment.stop();
  await removeTemporaryDirectory(directory);
});

(canMount ? describe : describe.skip)('small volumes (need unshare and user namespaces)', () => {
  it('take ten fills beside every kind of waiting message, and deliver those after a failover', async () => {
    await start();
    await createTopics('unread', 'quiet', 'later', 'jobs', 'invoices', 'payments');
    const { address } = await masterOf(admin, brokers);
    await admin.topics.save(address, { topicName: 'chats', ...QUEUES, attributes: '+message.type=LITE' });
    await admin.groups.save(address, { groupName: 'gateway', attributes: { '+lite.bind.topic': 'chats' } });
    expect((await mqadmin('updateSubGroup', '-b', address, '-g', 'quiet-readers')).code).toBe(0);
    expect((await mqadmin('resetOffsetByTime', '-g', 'quiet-readers', '-t', 'quiet', '-s', '0')).code).toBe(0);

    for (const topic of ['unread', 'quiet', 'jobs', 'invoices']) await producer.send({ topic, body: topic });
    await producer.send({ topic: 'chats', liteTopic: 'session', body: 'chat' });
    await producer.send({ topic: 'later', body: 'delay level', delayLevel: 2 });
    await producer.send({ topic: 'later', body: 'timer', delayMs: PENDING_MS });
    const worker = new SimpleConsumer({ nameServers, group: 'workers', topic: 'jobs', invisibleMs: PENDING_MS });
    const strict = new Consumer({ nameServers, group: 'strict', topic: 'invoices', from: 'first' }, () => {
      throw new NonRetryableError('bad');
    });
    const shop = new Producer({ nameServers, group: 'shop', checkTransaction: async () => outcome });
    let outcome: 'unknown' | 'commit' = 'unknown';
    clients.push(
      worker,
      strict.on('error', () => {}),
      shop,
    );
    await eventually(LIMIT_MS, 'a pop', async () => (await worker.receive()).length === 1);
    await strict.start();
    await eventually(LIMIT_MS, 'a dead letter', async () => (await admin.deadLetters.count('strict')) === 1);
    await shop.sendInTransaction({ topic: 'payments', body: 'paid' }, async () => 'unknown');

    await fill(10);
    await failOver();

    outcome = 'commit';
    await arrives('unread', await consume('unread'));
    await arrives('quiet', await consume('quiet'));
    const later = await consume('later');
    for (const body of ['delay level', 'timer']) await arrives(body, later);
    await arrives('paid', await consume('payments'));
    await eventually(PENDING_MS + LIMIT_MS, 'the job again', async () => (await worker.receive()).length === 1);
    expect((await admin.messages.all('%DLQ%strict')).map(({ body }) => String(body))).toEqual(['invoices']);
    const chats: string[] = [];
    const gateway = new LiteConsumer({ nameServers, group: 'gateway', topic: 'chats' }, ({ body }) => {
      chats.push(String(body));
    });
    clients.push(gateway);
    await gateway.subscribe('session');
    await arrives('chat', chats);
  });

  it('get kept files by one command, and then keep a topic for its reserve.time although it is consumed', async () => {
    await start({ keepFilesInNewGroup: 'false' });
    await createTopics('audit');
    const retain = () => mqadmin('updateTopic', '-c', 'DefaultCluster', '-t', 'audit', '-a', '+reserve.time=2160');
    expect(await retain()).toMatchObject({ code: 1, stderr: expect.stringContaining('mqadmin keepFiles') });
    expect((await mqadmin('doctor')).stdout).toContain('mqadmin keepFiles');

    expect(await mqadmin('keepFiles', '-c', 'DefaultCluster')).toMatchObject({ code: 0 });
    expect(await retain()).toMatchObject({ code: 0 });
    await producer.send({ topic: 'audit', body: 'signed', keys: 'contract' });
    await arrives('signed', await consume('audit'));
    await fill(2);
    await failOver();

    await arrives('signed', await consume('audit', 'inspectors'));
    expect((await mqadmin('queryMsgByKey', '-t', 'audit', '-k', 'contract')).code).toBe(0);
    expect((await mqadmin('retention')).stdout).toMatch(/keeps files[^]*audit +2160 h/);
    expect(await mqadmin('keepFiles', '-b', GROUP, '--off')).toMatchObject({ code: 1 });
  });
});
