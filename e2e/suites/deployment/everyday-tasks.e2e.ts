import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Consumer, NonRetryableError, Producer } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { runCommand } from '../../harness/run-command';
import { shellBlocksOf } from '../../harness/shell-sections';
import { cliOf } from '../../harness/test-process';

const MQADMIN = `mqadmin() { '${process.execPath}' '${cliOf('mqadmin')}' "$@"; }\n`;
const BLOCKS = shellBlocksOf('docs/operations/everyday-tasks.md');
const MIB = 1024 * 1024;
const DEADLINE_MS = 30_000;

// The tests follow the page from the top, on one cluster.
describe('the page "Everyday tasks"', () => {
  const followed = new Set<string>();
  const handled: string[] = [];
  let isHandlerBroken = true;
  let directory: string;
  let cluster: LocalCluster;
  let producer: Producer;
  let consumer: Consumer | undefined;

  async function run(script: string): Promise<string> {
    const env = { ...process.env, NAMESRV_ADDR: cluster.namesrvAddress };
    const { code, stdout, stderr } = await runCommand('sh', ['-ec', MQADMIN + script], {
      env,
      cwd: directory,
      limitMs: DEADLINE_MS,
    });
    if (code !== 0) throw new Error(`exit code ${code}:\n${script}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  function follow(heading: string, index = 0, prelude = ''): Promise<string> {
    const block = BLOCKS.get(heading)![index]!;
    followed.add(block);
    return run(prelude + block);
  }

  async function startConsumer(): Promise<void> {
    const options = { nameServers: cluster.namesrvAddress, group: 'billing', topic: 'orders', log: silentLog };
    consumer = new Consumer(options, ({ body }) => {
      const text = body.length > MIB ? `${body.length / MIB} MiB` : String(body);
      if (text === 'poison' && isHandlerBroken) throw new NonRetryableError('the gateway timed out');
      if (text === 'stolen') throw new NonRetryableError('card declined');
      handled.push(text);
    });
    await consumer.start();
  }

  const send = (body: string | Buffer) => producer.send({ topic: 'orders', body });
  const untilHandled = (text: string, times = 1) =>
    eventually(DEADLINE_MS, `${text} ×${times}`, () => handled.filter((one) => one === text).length >= times);
  const untilPrinted = (command: string, expected: RegExp) =>
    eventually(DEADLINE_MS, command, async () => expected.test(await run(`${command} || true`)));

  beforeAll(async () => {
    directory = await temporaryDirectory('everyday-tasks');
    cluster = new LocalCluster({ directory, brokers: 2, nameServers: 1 });
    await cluster.start();
    producer = new Producer({
      nameServers: cluster.namesrvAddress,
      log: silentLog,
      attemptTimeoutMs: DEADLINE_MS,
      sendTimeoutMs: DEADLINE_MS,
    });
  });

  afterAll(async () => {
    await consumer?.stop();
    await producer.stop();
    await cluster.stop();
    await removeTemporaryDirectory(directory);
  });

  it('creates and changes a topic', async () => {
    expect(await follow('Create a topic')).toMatch(/^orders$/m);
    expect(await follow('Change a topic')).toMatch(/"perm": ?4,[^]*"readQueueNums": ?8/);
    expect(await run('mqadmin topicRoute -t orders')).toMatch(/"perm": ?6/);
  });

  it('shows the consumers and their lag', async () => {
    await startConsumer();
    await send('first');
    await untilHandled('first');
    await untilPrinted('mqadmin consumerProgress -g billing', /^orders[^]*Diff Total: 0$/m);
    expect(await follow('See who consumes and how far behind')).toMatch(/^billing[^]*#Diff[^]*#ClientId/m);
  });

  it('replays messages to a running consumer, and skips a backlog', async () => {
    await follow('Reset offsets');
    await follow('Reset offsets', 1);
    await untilHandled('first', 2);

    await consumer?.stop();
    await send('skipped');
    await follow('Reset offsets', 2);
    await startConsumer();
    await send('second');
    await untilHandled('second');
    await untilPrinted('mqadmin consumerProgress -g billing', /Diff Total: 0$/m);
    expect(handled).not.toContain('skipped');
  });

  it('finds a message by its key and by its id', async () => {
    const [, id] = /#Message ID.*\n(\w+)/.exec(await follow('Find a message')) ?? [];
    expect(await follow('Find a message', 1, `MESSAGE_ID=${id}\n`)).toMatch(/a book[^]*billing/);
  });

  it('lists dead letters, redrives those of one cause, and discards the others', async () => {
    await send('stolen');
    await untilPrinted('mqadmin doctor', /^Warning: 1 message of the group billing is in the dead-letter queue/m);
    await send('poison');
    await untilPrinted('mqadmin listDeadLetters -g billing', /poison/);
    expect(await follow('Handle dead letters')).toMatch(/card declined BODY: stolen\n.*timed out BODY: poison\n$/);

    isHandlerBroken = false;
    expect(await follow('Handle dead letters', 1)).toMatch(/^would redrive .*timed out\nredrove 1 .*; 1 remain\n$/);
    await untilHandled('poison');
    expect(await follow('Handle dead letters', 2)).toMatch(/discarded 1 .*; 0 remain/);
    expect(JSON.parse(readFileSync(join(directory, 'declined.jsonl'), 'utf8'))).toMatchObject({ body: 'stolen' });
    expect(await run('mqadmin doctor || true')).not.toContain('dead-letter');
  });

  it('copies a topic to a second cluster, and through a pipe', async () => {
    const second = new LocalCluster({ directory: join(directory, 'second'), brokers: 1, nameServers: 1 });
    const contentOf = async (options: string) =>
      (await run(`mqadmin printMsg ${options}`))
        .replace(/ broker-a\S+/g, '')
        .split('\n')
        .sort();
    const original = await contentOf('-t orders');
    try {
      await second.start();
      await follow('Copy a topic', 0, `SECOND='${second.namesrvAddress}'\n`);
      expect(await contentOf(`-t orders -n '${second.namesrvAddress}'`)).toEqual(original);
    } finally {
      await second.stop();
    }
    await follow('Copy a topic', 1);
    expect(await contentOf('-t orders-copy')).toEqual(original);
    expect(original.join()).toContain('a book');
  });

  it('raises the maximum size of a message, as far as the page says', async () => {
    await expect(send(randomBytes(5 * MIB))).rejects.toThrow(/maxMessageSize|4194304/);
    await follow('Send larger messages');
    await send(randomBytes(5 * MIB));
    await untilHandled('5 MiB');

    await run(`mqadmin updateBrokerConfig -c DefaultCluster -k maxMessageSize -v ${15 * MIB}`);
    await send(randomBytes(15 * MIB));
    await untilHandled('15 MiB');
  });

  it('changes the retention', async () => {
    await follow('Keep messages longer');
    expect(await run('mqadmin getBrokerConfig -c DefaultCluster')).toMatch(/^fileReservedTime *= *168$/m);
  });

  it('deletes the topic', async () => {
    await consumer?.stop();
    await follow('Delete a topic');
    expect(await run('mqadmin topicList')).not.toMatch(/^orders$/m);
  });

  it('has no other commands', () => {
    expect([...BLOCKS.values()].flat().filter((block) => !followed.has(block))).toEqual([]);
  });
});
