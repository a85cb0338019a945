import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Admin, ClientError } from '@batonmq/admin';
import { ResponseCode } from '@batonmq/admin/internals';
import * as confirmation from '../src/cli/confirmation';
import { AgingCluster } from './aging-cluster';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => AgingCluster.operator,
}));
jest.mock('../src/cli/confirmation', () => ({
  confirm: jest.fn(jest.requireActual<typeof confirmation>('../src/cli/confirmation').confirm),
}));

/** Jest's setup has loaded this file, which is no part of a package. */
const { allowErrorLogs } = jest.requireActual<{ allowErrorLogs: (line: RegExp) => void }>(
  '../../testing/test/error-logs',
);

const C = '-c DefaultCluster';
const OFF = { keepFilesInNewGroup: 'false' };
const result = (code: number, text: string | RegExp) => ({
  code,
  text: typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text),
});

/** The questions that a terminal would have shown since the last call. */
function takeQuestions(): string[] {
  const { mock } = jest.mocked(confirmation.confirm);
  return mock.calls.splice(0).map(([what]) => what.join(', and '));
}

/** For a spy on the methods of every `Admin`. */
const methodsOf = <Part extends 'brokers' | 'topics'>(part: Part): Admin[Part] =>
  Object.getPrototypeOf(new Admin({ nameServers: 'localhost:1' })[part]);

/** `audit` has 3 read and 2 unread messages that are 100 hours old, and a new one. */
async function withOldMessages(brokerProperties = {}): Promise<AgingCluster> {
  const at = await AgingCluster.start(brokerProperties);
  await at.send('audit', 3);
  await at.consume('audit');
  await at.send('audit', 2);
  await at.passHours(100);
  await at.send('audit', 1);
  return at;
}

beforeEach(() => void takeQuestions());
afterEach(() => jest.restoreAllMocks());

describe('a change of reserve.time', () => {
  const setTo = (hours: number): string => `updateTopic ${C} -t audit -a +reserve.time=${hours}`;

  it('shows what it deletes, and deletes just that after a confirmation', async () => {
    const at = await withOldMessages();
    expect(await at.must(`${setTo(24)} --dry-run`)).toBe(
      'audit on broker-a: 5 messages older than 24 h to delete, up to 2 unread\n' +
        'would create or update the topic audit\nwould delete 5 messages\n',
    );
    expect(await at.storedIn('audit')).toBe(6);

    takeQuestions();
    expect(await at.must(setTo(24))).toContain('5 messages older than 24 h');
    expect(takeQuestions()).toEqual(['create or update the topic audit, and delete 5 messages']);
    expect(await at.storedIn('audit')).toBe(1);
  });

  it('asks nothing if it deletes nothing, and a dry run changes nothing then either', async () => {
    const at = await withOldMessages();
    for (const hours of [200, 300, 101]) await at.must(setTo(hours));
    await at.must(`updateTopic ${C} -t audit -p 6`);
    await at.must(`updateTopic ${C} -t fresh -a +reserve.time=1`);
    expect(takeQuestions()).toEqual([]);

    await at.must(`${setTo(500)} --dry-run`);
    expect(await at.must('retention -t audit')).toMatch(/audit +101 h/);
  });

  it.each([
    [{}, '3 messages older than 72 h to delete, none unread'],
    [{ fileReservedTime: '48' }, '5 messages older than 48 h to delete, up to 2 unread'],
  ])('previews a return to the retention of a broker with %j', async (properties, preview) => {
    const at = await withOldMessages(properties);
    await at.must(setTo(200));
    expect(await at.must(`updateTopic ${C} -t audit -a -reserve.time --dry-run`)).toContain(preview);
  });

  it('is previewed for a list of topics', async () => {
    const at = await withOldMessages();
    using directory = mkdtempDisposableSync(`${tmpdir()}/batonmq-retention-`);
    const topics = ['audit', 'orders'].map((topicName) => ({ topicName, attributes: { 'reserve.time': '24' } }));
    writeFileSync(`${directory.path}/topics.json`, JSON.stringify(topics));
    await at.must(`updateTopicList ${C} -f ${directory.path}/topics.json`);
    expect(takeQuestions()).toEqual(['create or update 2 topics, and delete 5 messages']);
    expect(await at.storedIn('audit')).toBe(1);
  });

  it('needs a confirmation if the messages cannot be counted', async () => {
    const at = await withOldMessages();
    jest.spyOn(methodsOf('topics'), 'statusAt').mockRejectedValue(new Error('no answer'));
    expect(await at.must(`${setTo(24)} --dry-run`)).toMatch(/not be counted: no answer[^]*an unknown number of/);
  });

  it('is rejected without a question by a group that keeps no files', async () => {
    const at = await withOldMessages(OFF);
    expect(await at.run(setTo(24))).toEqual(result(1, 'does not keep files'));
    expect(takeQuestions()).toEqual([]);
  });
});

describe('retention', () => {
  it('shows what fills the disk, the largest topic first, and how to change a retention', async () => {
    const at = await AgingCluster.start();
    await at.must(`updateTopic ${C} -t audit -a +reserve.time=2160`);
    await at.keepAudit(8);
    await at.send('orders', 1);
    const text = await at.must('retention');
    expect(text).toMatch(/^broker-a \(.*\) keeps files\nbroker's retention: 72 h, and longer for unread messages\n/);
    expect(text).toMatch(
      /kept files: [\d.]+ KiB in \d files\n#Topic .*\naudit +2160 h +\d{4}-.* KiB\norders +broker's/,
    );
    const [{ retention }] = JSON.parse(await at.must('retention -b broker-a --json'));
    expect(retention).toMatchObject({
      keepsFiles: true,
      keptFileCount: at.master.service!.core.kept.files.catalog.segments.length,
    });

    const advice = (await at.must('retention -t audit')).replace('HOURS', '24');
    expect(await at.runPrinted(advice, 'updateTopic')).toEqual(result(0, '8 messages older than 24 h'));
    expect(await at.storedIn('audit')).toBe(0);
    expect(await at.run('retention -t missing')).toMatchObject({ code: 3 });
  });

  it('shows no numbers for a broker that does not support the request', async () => {
    const at = await AgingCluster.start();
    const rpc = Object.getPrototypeOf(Reflect.get(new Admin({ nameServers: 'localhost:1' }), 'rpc'));
    const original = rpc.invoke;
    const responseCode = ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
    jest.spyOn(rpc, 'invoke').mockImplementation(function (this: unknown, ...args) {
      if (args[1] !== 'the retention') return original.apply(this, args);
      return Promise.reject(new ClientError('REQUEST_FAILED', 'not supported', { responseCode }));
    });
    expect(await at.run('retention')).toEqual(result(1, /^broker-a \S+ unknown: \S+ is RocketMQ or an earlier .*\n$/));
  });

  it('is what doctor advises when a reserve.time fills the disk', async () => {
    const at = await AgingCluster.start();
    await at.must(`updateTopic ${C} -t audit -a +reserve.time=2160`);
    await at.send('audit', 40);
    await at.consume('audit');
    for (const { machine } of at.cluster.brokers) machine.disk.foreignBytes = machine.disk.capacityBytes * 0.885;
    await at.cluster.world.run(60_000);
    const { text } = await at.run('doctor --grace-period 0');
    expect(text).toContain('the messages that the reserve.time of audit keeps hold disk space on');
    expect(await at.runPrinted(text, 'retention')).toEqual(result(0, 'to change the retention: mqadmin updateTopic'));
  });
});

describe('keepFiles', () => {
  const isOn = (at: AgingCluster): boolean => at.master.service!.core.kept.switch.isOn;

  it('is suggested by doctor and by retention, and can be repeated', async () => {
    const at = await AgingCluster.start(OFF);
    const advice = await at.must('retention -t audit');
    const report = await at.must('doctor --grace-period 0');
    expect(await at.must(`keepFiles ${C} --dry-run`)).toContain('rules out a rollback');
    expect(isOn(at)).toBe(false);

    expect(await at.runPrinted(report, 'keepFiles')).toEqual(result(0, /keeps files now; a rollback .* no longer/));
    expect(isOn(at)).toBe(true);
    expect(await at.runPrinted(advice, 'keepFiles')).toEqual(result(0, 'broker-a keeps files already'));
    expect(await at.must('doctor --grace-period 0')).not.toContain('keepFiles');
  });

  it('is refused while a replica is down, also when only the controllers know it', async () => {
    const at = await AgingCluster.start(OFF);
    const { slave } = at;
    slave.kill();
    await at.cluster.world.run(150_000);
    expect(await at.must('clusterList')).not.toContain(slave.address);
    expect(await at.run(`keepFiles ${C}`)).toEqual(result(1, `${slave.address} of broker-a cannot be asked`));
    expect(isOn(at)).toBe(false);
  });

  it.each([
    [{}, 'runs RocketMQ'],
    [{ batonmqRelease: '0.1.0', batonmqFormatVersion: '3' }, 'runs BatonMQ 0.1.0 (format version 3)'],
  ])('is refused beside a replica with the status %j', async (status, reason) => {
    const at = await AgingCluster.start(OFF);
    const brokers = methodsOf('brokers');
    const { status: original } = brokers;
    jest.spyOn(brokers, 'status').mockImplementation(async function (this: unknown, address) {
      return address === at.slave.address ? new Map(Object.entries(status)) : original.call(this, address);
    });
    expect(await at.run('keepFiles -b broker-a')).toEqual(result(1, `${at.slave.address} of broker-a ${reason}`));
    expect(isOn(at)).toBe(false);
  });

  it('first shows what the reserve.time of a store from RocketMQ would delete', async () => {
    const at = await withOldMessages(OFF);
    // RocketMQ accepts the attribute without any condition.
    Object.assign(at.master.service!.core.topics.attributes, { checks: [] });
    await at.must(`updateTopic ${C} -t audit -a +reserve.time=24`);
    expect(await at.must('retention')).toContain("broker's (24 h is ignored)");
    const { text } = await at.run('doctor --grace-period 0');
    const warning = text.slice(text.indexOf('the reserve.time of audit has no effect on broker-a'));
    expect(await at.runPrinted(warning, 'keepFiles')).toEqual(result(0, '5 messages older than 24 h to delete'));
    expect(await at.storedIn('audit')).toBe(6);

    takeQuestions();
    await at.must(`keepFiles -b ${at.slave.address}`);
    expect(takeQuestions()).toEqual([expect.stringMatching(/^make broker-a keep files, .*, and delete 5 messages$/)]);
    expect(await at.storedIn('audit')).toBe(1);
  });

  it('with --off succeeds only when no kept file is left', async () => {
    const at = await AgingCluster.start();
    await at.must(`updateTopic ${C} -t audit -a +reserve.time=2160`);
    await at.keepAudit(3);
    expect(await at.run(`keepFiles ${C} --off`)).toEqual(result(1, 'the reserve.time of audit would no longer apply'));
    await at.must(`updateTopic ${C} -t audit -a -reserve.time`);
    await at.must(`keepFiles ${C} --off --dry-run`);
    expect(isOn(at)).toBe(true);

    const { code, text } = await at.run(`keepFiles ${C} --off`);
    expect({ code, text }).toEqual(result(1, /:10911 still has 1 kept file with [\d.]+ K?i?B/));
    expect(await at.runPrinted(text, 'retention')).toEqual(result(0, /does not keep files[^]*audit/));
    expect(await at.runPrinted(text, 'isDrained')).toEqual(result(1, 'the messages of audit'));

    expect(await at.consume('audit')).toBe(3);
    await at.cluster.world.run(180_000);
    expect(await at.run(`keepFiles ${C} --off`)).toEqual(result(0, ':10911 has none left'));
  });
});

it('isDrained waits for what a longer reserve.time keeps', async () => {
  const at = await AgingCluster.start();
  await at.must(`updateTopic ${C} -t audit -a +reserve.time=2160`);
  await at.send('audit', 2);
  await at.consume('audit');
  const { code, text } = await at.run(`isDrained -b ${at.master.address}`);
  expect({ code, text }).toEqual(result(1, 'will be lost: the messages that the reserve.time of audit still keeps'));
  expect(await at.runPrinted(text, 'exportMessages')).toEqual(result(0, '"body"'));
  expect(await at.runPrinted(text, 'updateTopic')).toMatchObject({ code: 0 });
  await at.must(`isDrained -b ${at.master.address}`);
});

describe('replicas with kept files', () => {
  it('lack nothing, wherever their logs begin', async () => {
    const at = await AgingCluster.start();
    await at.keepAudit(3);
    await at.send('orders', 12);
    await at.consume('orders');
    await at.passHours(100);
    await at.run(`deleteExpiredCommitLog -b ${at.slave.address}`);
    await at.cluster.world.run(10_000);
    const [master, slave] = [at.master, at.slave].map(({ service }) => service!.store.log.minOffset());
    expect(slave).toBeGreaterThan(master!);
    expect((await at.run('doctor --grace-period 0')).text).not.toContain('lacks');
    expect((await at.run(`isSafeToStop ${at.master.address}`)).text).not.toContain('lacks');
  });

  it('show damage that none can repair, with the command that gives it up', async () => {
    const at = await AgingCluster.start();
    await at.keepAudit(3);
    allowErrorLogs(/cannot read a kept file/);
    for (const { service } of at.cluster.brokers) {
      const { host, config, kept } = service!.core;
      for (const { name } of kept.files.catalog.segments) host.files.remove(`${config.storePathRootDir}/kept/${name}`);
    }
    for (const node of at.cluster.brokers) node.kill();
    for (const node of at.cluster.brokers) node.start();
    await at.cluster.world.run(60_000);
    const { text: report } = await at.run('doctor --grace-period 0');
    expect(report).toMatch(/the kept files of \S+ of broker-a are incomplete or damaged/);
    const { text } = await at.runPrinted(report, 'listDamage');
    expect(text).toMatch(/^kept files: some messages below commit log offset \d+; to give them up: /);
    expect(await at.runPrinted(text, 'giveUpDamage')).toEqual(result(0, /damaged messages in the kept files\n$/));
    expect(await at.runPrinted(report, 'listDamage')).toEqual(result(0, 'no known damage'));
  });
});
