#!/usr/bin/env node
import '@batonmq/host/require-node';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { isIP } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { textOf } from '@batonmq/host';
import { ignoreClosedPipes } from '@batonmq/host/internals';
import { onNpxExit, version } from '@batonmq/launcher';
import { NAMESRV_PORT } from './development-settings';
import { Up, type UpOptions } from './up/up';

/**
 * How the user runs `up`, by the npm script that has started the demo. `npx` may have got a git URL, and with only our
 * name it would fetch another package.
 */
const UP_COMMANDS: Readonly<Record<string, string>> = {
  demo: '"npm start"',
  npx: 'the same command with "up" instead of "demo"',
};

const DATA_DIRECTORY = 'batonmq-data';

interface CommonOptions {
  readonly dir?: string;
  readonly json?: boolean;
  readonly namesrvs: number;
  readonly brokers: number;
}

function count(text: string): number {
  const number = Number(text);
  if (!Number.isInteger(number) || number < 1 || number > 99) {
    throw new InvalidArgumentError('expected a whole number from 1 to 99');
  }
  return number;
}

/** The range leaves room for the ports that are derived from this one. */
function port(text: string): number {
  const number = Number(text);
  if (number === 0 || (Number.isInteger(number) && number >= 3000 && number <= 60_000)) return number;
  throw new InvalidArgumentError('expected 0, or a port from 3000 to 60000');
}

function ipAddress(text: string): string {
  if (isIP(text) === 0) throw new InvalidArgumentError('expected an IP address, such as 192.168.1.5 or 0.0.0.0');
  return text;
}

function addProperty(text: string, before: Record<string, string> = {}): Record<string, string> {
  const equals = text.indexOf('=');
  if (equals < 1) throw new InvalidArgumentError('expected key=value');
  return { ...before, [text.slice(0, equals).trim()]: text.slice(equals + 1).trim() };
}

/** Creates the cluster directory and returns it with a cleanup function. @param dir undefined: a temporary one */
function prepareDirectory(dir: string | undefined, keep = false): { directory: string; cleanUp: () => void } {
  if (dir !== undefined) mkdirSync(dir, { recursive: true });
  const directory = dir === undefined ? mkdtempSync(join(tmpdir(), 'batonmq-')) : resolve(dir);
  return {
    directory,
    cleanUp: () => {
      if (keep || dir !== undefined) process.stderr.write(`kept: ${directory}\n`);
      else rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

/** Stores and Raft logs record their members and ports, so each layout has its own directory. */
function defaultDirectory({ single, namesrvs, brokers, port: firstPort }: UpOptions): string {
  const layout = join(DATA_DIRECTORY, single ? 'single' : `${namesrvs}x${brokers}`);
  if (firstPort === NAMESRV_PORT) return layout;
  return `${layout}-${firstPort === 0 ? randomUUID().slice(0, 8) : firstPort}`;
}

/** Runs `work` until it finishes or a signal arrives, then stops and cleans up once. */
async function runUntilSignal(
  work: () => Promise<number>,
  stop: () => Promise<void>,
  cleanUp: () => void,
): Promise<number> {
  let requestStop: () => void = () => {};
  const stopRequested = new Promise<number>((done) => {
    requestStop = () => done(130);
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => requestStop());
  onNpxExit('batonmq', () => requestStop());
  let code: number;
  try {
    const running = work();
    running.catch(() => {});
    code = await Promise.race([running, stopRequested]);
  } catch (error) {
    process.stderr.write(`batonmq: ${textOf(error)}\n`);
    code = 1;
  }
  await stop();
  cleanUp();
  return code;
}

async function demo(options: CommonOptions & { readonly failovers: number; readonly keep?: boolean }): Promise<number> {
  const { Demo, isSuccessful } = await import('./demo/demo.js');
  const { printTable } = await import('./demo/view.js');
  const { directory, cleanUp } = prepareDirectory(options.dir, options.keep);
  const { namesrvs: nameServers, brokers, failovers } = options;
  const run = new Demo({ directory, nameServers, brokers, failovers });
  const work = async (): Promise<number> => {
    const result = await run.run();
    await run.stop();
    if (options.json) process.stdout.write(`${JSON.stringify(result)}\n`);
    else printTable(result);
    return isSuccessful(result, failovers) ? 0 : 1;
  };
  const code = await runUntilSignal(work, () => run.stop(), cleanUp);
  const command = UP_COMMANDS[process.env['npm_lifecycle_event'] ?? ''] ?? '"batonmq up"';
  if (code === 0 && !options.json) {
    process.stdout.write(`\nNext: ${command} keeps a cluster running, with a web console, for your own clients.\n`);
  }
  return code;
}

async function up(options: CommonOptions & UpOptions & { readonly temporary?: boolean }): Promise<number> {
  const dir = options.temporary ? undefined : (options.dir ?? defaultDirectory(options));
  const { directory, cleanUp } = prepareDirectory(dir);
  const run = new Up(directory, options);
  const work = (): Promise<number> => run.start().then(() => new Promise(() => {}));
  const code = await runUntilSignal(work, () => run.stop(), cleanUp);
  return code === 130 ? 0 : code;
}

const program = new Command('batonmq')
  .version(version())
  .description('A local RocketMQ-compatible cluster with automatic failover');
const common = (command: Command): Command =>
  command
    .option('--namesrvs <count>', 'name servers, each with a controller', count, 3)
    .option('--brokers <count>', 'replicas of the group', count, 3);

common(program.command('demo'))
  .description('kill the master repeatedly under traffic and check for lost messages')
  .option('--dir <directory>', 'data directory, kept between runs (default: a temporary directory, removed on exit)')
  .option('--keep', 'do not remove the temporary directory')
  .option('--failovers <count>', 'how many masters to kill', count, 3)
  .option('--json', 'one JSON line on standard output at the end')
  .action(async (options) => process.exit(await demo(options)));
common(program.command('up'))
  .description('keep a cluster running until Ctrl-C')
  .option('--dir <directory>', `data directory, kept between runs (default: one in ./${DATA_DIRECTORY})`)
  .addOption(new Option('--temporary', 'use a temporary directory, and delete it on exit').conflicts('dir'))
  .option(
    '--port <port>',
    'port of the first name server; shifts all other ports too; 0: random ports',
    port,
    NAMESRV_PORT,
  )
  .option(
    '--listen <ip>',
    "address to listen on and to advertise; 0.0.0.0 advertises this machine's",
    ipAddress,
    '127.0.0.1',
  )
  .option(
    '--property <key=value>',
    'set a key of the brokers, such as flushDiskType=ASYNC_FLUSH; repeatable',
    addProperty,
  )
  .addOption(
    new Option('--single', 'one name server, broker and proxy in this process, without failover').conflicts([
      'namesrvs',
      'brokers',
    ]),
  )
  .option('--no-console', 'do not serve the web console')
  .option('--json', 'the addresses as one JSON line on standard output')
  .action(async (options) => process.exit(await up(options)));

ignoreClosedPipes();
program.parseAsync().catch((error: unknown) => {
  process.stderr.write(`batonmq: ${textOf(error)}\n`);
  process.exit(1);
});
