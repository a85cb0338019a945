import { Readable } from 'node:stream';
import { Admin } from '@batonmq/admin';
import { Consumer, NonRetryableError } from '@batonmq/client';
import { Scene } from './scene';

let mockInput = '';
jest.mock('@batonmq/host', () => ({ ...jest.requireActual<object>('@batonmq/host'), nodeHost: () => Scene.operator }));
// A real stream would not wait for virtual time.
jest.mock('../../src/export/standard-input', () => ({ standardInput: () => Readable.from([Buffer.from(mockInput)]) }));

let scene: Scene;

function inNewScene(properties: Record<string, string> = {}): void {
  beforeAll(async () => {
    scene = new Scene(properties);
    await scene.start();
  });
  afterAll(() => scene.stop());
}

const outcome = (code: number, text: RegExp): object => ({ code, text: expect.stringMatching(text) });
const countIn = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

function importLines(topic: string, ...lines: object[]): Promise<{ code: number; text: string }> {
  mockInput = lines.map((line) => JSON.stringify({ body: 'text', ...line })).join('\n');
  return scene.run(`importMessages -t ${topic} -f -`);
}

describe('in a healthy cluster', () => {
  inNewScene();

  it('a group without read permission fails a listing only if it hides messages', async () => {
    for (const topic of ['orders', 'spare']) await scene.must(`updateTopicPerm -b {b} -t ${topic} -p 2`);
    await scene.cluster.world.run(5000);
    for (const command of ['exportMessages', 'printMsg', 'consumeMessage']) {
      expect(await scene.run(`${command} -t orders`)).toEqual(outcome(2, /no read permission on broker-b/));
      await scene.must(`${command} -t spare`);
    }
    await scene.must('consumeMessage -t orders -b broker-a');
    await scene.must('queryCq -t orders -q 0 -i 0 -b broker-a');

    const { search } = new Admin(scene.optionsOf('console'));
    const scan = search.scan('orders', { beginMs: 0, endMs: 9e12 }, { max: 5 });
    expect((await scene.finish(scan)).unreachable).toEqual(['broker-b']);
    expect((await scene.finish(search.newest('orders', 5))).unreachable).toEqual(['broker-b']);
    for (const topic of ['orders', 'spare']) await scene.must(`updateTopicPerm -b {b} -t ${topic} -p 6`);
  });

  it('a search by key reads beyond the limit of a broker, and says when it stops', async () => {
    const all = await scene.must('queryMsgByKey -t orders -k filler -m 140');
    expect([countIn(all, /broker-[ab]/g), all.includes('newest')]).toEqual([140, false]);
    expect(await scene.run('queryMsgByKey -t orders -k filler')).toEqual(outcome(1, /only the newest 64/));
    expect(await scene.run('queryMsgByKey -t orders -k filler -m 5')).toEqual(outcome(0, /only the newest 5/));
  });

  it('a search by key reads beyond a lowered limit too', async () => {
    await scene.must('updateBrokerConfig -c DefaultCluster -k maxMsgsNumBatch -v 16');
    const all = await scene.must('queryMsgByKey -t orders -k filler -m 1000');
    await scene.must('updateBrokerConfig -c DefaultCluster -k maxMsgsNumBatch -v 64');
    expect(countIn(all, /broker-[ab]/g)).toBe(140);
  });

  it('a search by key fails if one second fills a page, and the queues may not be read', async () => {
    await importLines('spare', ...Array.from({ length: 100 }, () => ({ keys: 'batch', brokerName: 'broker-a' })));
    await scene.cluster.world.run(2000);
    expect(countIn(await scene.must('queryMsgByKey -t spare -k batch -m 1000'), /broker-a/g)).toBe(100);
    await scene.must('createAcl -c DefaultCluster -s User:nobody -r Topic:spare -a Get,Sub -d Allow');
    await scene.cluster.world.run(30_000);
    expect(await scene.run('queryMsgByKey -t spare -k batch -m 1000', 'nobody')).toEqual(
      outcome(1, /some may be missing/),
    );
  });

  it('an import sends a line to the queue that it names, unless an export wrote it', async () => {
    await scene.must('updateTopic -c DefaultCluster -t wide -r 4 -w 4');
    const named = { brokerName: 'broker-b', queueId: 1, orderKey: 'ann' };
    const exported = { brokerName: 'elsewhere', queueId: 99, storeTimestamp: 1, properties: { TRAN_MSG: 'true' } };
    const onA = Array.from({ length: 8 }, () => ({ brokerName: 'broker-a', body: 'on-a' }));
    expect(await importLines('wide', named, ...onA, exported)).toEqual(outcome(0, /10 messages imported/));
    expect(await scene.must('printMsgByQueue -t wide -a broker-b -i 1')).toContain('text');
    expect(countIn(await scene.must('consumeMessage -t wide -b broker-a'), /on-a/g)).toBe(8);
  });

  it.each([
    [{ brokerName: 'nope' }, /line 1: expected a writable queue.*nope/],
    [{ queueId: 99 }, /line 1: expected a writable queue.*99/],
    [{ properties: { TRAN_MSG: 'true' } }, /TRAN_MSG is reserved/],
    [{ delayMs: 5000, deliverAtMs: 5 }, /only one of delayMs/],
    [{ liteTopic: 'a', queueId: 0 }, /liteTopic excludes/],
  ])('an import refuses %j, as a producer does', async (line, problem) => {
    expect(await importLines('spare', line)).toEqual(outcome(2, problem));
  });

  it.each([
    ['cloneGroupOffset -s nosuch -d pull -t orders', 3, /no group nosuch/],
    ['queryMsgByKey -t orders -k first -p tags', 2, /expected K or T/],
    ['updateTopic -b {a} -c DefaultCluster -t both', 2, /found both/],
    ['exportMetadata -b {a} -c DefaultCluster', 2, /found both/],
    ['deleteSubGroup -b {a} -c DefaultCluster -g pull', 2, /found both/],
    ['queryMsgById -t orders -i {id} -d x -s true', 2, /both -g and -d/],
    ['queryMsgById -t orders -i {id} -g pull -d x -s true', 2, /either -s true/],
    ['queryMsgByUniqueKey -t orders -i {id} -g pull', 2, /both -g and -d/],
    ['queryMsgByUniqueKey -t orders -i {id} -a true', 0, /last of broker-b/],
    ['exportMessages -t nosuch', 3, /nosuch/],
  ])('%s exits with %i', async (line, code, text) => {
    expect(await scene.run(line)).toEqual(outcome(code, text));
  });
});

describe('with a replica group down', () => {
  inNewScene();
  beforeAll(async () => {
    await scene.must('updateSubGroup -c DefaultCluster -g keyed');
    await importLines('spare', { orderKey: 'ann', brokerName: 'broker-a' });
    const options = { ...scene.optionsOf('keyed'), group: 'keyed', topic: 'spare', from: 'first' as const };
    const consumer = new Consumer(options, () => Promise.reject(new NonRetryableError('declined')));
    await scene.finish(consumer.on('error', () => {}).start());
    await scene.cluster.world.run(10_000);
    for (const node of scene.groupB) node.kill();
    await scene.cluster.world.run(60_000);
  });

  it('only a message with an order key waits for it', async () => {
    const refusal = /queue of a key in spare is unknown while broker-b is down/;
    expect(await importLines('spare', { orderKey: 'ann' })).toEqual(outcome(1, refusal));
    expect(await scene.run('redriveDeadLetters -g keyed -t spare')).toEqual(outcome(1, refusal));
    expect(await importLines('spare', {})).toEqual(outcome(0, /1 message imported/));
    expect((await scene.run('redriveDeadLetters -g pull -t spare')).text).toContain('redrove 1');
  });

  it.each(['exportMessages', 'printMsg', 'topicStatus', 'topicRoute'])(
    '%s does not take its topic for an unknown one',
    async (command) => {
      expect(await scene.run(`${command} -t only-b`)).toEqual(outcome(1, /only-b, but it may be on broker-b/));
    },
  );
});

describe('with only a slave that is behind', () => {
  inNewScene();

  it('a search does not say that a message is missing', async () => {
    const { world } = scene.cluster;
    const master = scene.masterOfB!;
    const slave = scene.groupB.find((node) => node !== master)!;
    slave.kill();
    await world.run(40_000);
    await scene.must('sendMessage -t orders -b broker-b -k late -p late');
    master.kill();
    await world.run(20_000);
    slave.start();
    await world.run(60_000);

    expect(await scene.run('queryMsgByKey -t orders -k late')).toEqual(outcome(1, /on broker-b are missing/));
    const { search } = new Admin(scene.optionsOf('console'));
    expect(await scene.finish(search.byKey('orders', 'late', 5))).toEqual({ items: [], unreachable: ['broker-b'] });
  });
});
