#!/usr/bin/env node
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import type { RunningConsole } from '@batonmq/console';
import { textOf } from '@batonmq/host';
import { ignoreClosedPipes } from '@batonmq/host/internals';
import { version } from '@batonmq/launcher/internals';
import { Demo, isSuccessful } from './demo/demo';
import { printStart, printTable } from './demo/view';
import { LocalCluster, NAMESRV_PORT } from './local-cluster';
import { RestartPrompt } from './restart-prompt';

interface CommonOptions {
  readonly dir?: string;
  readonly keep?: boolean;
  readonly json?: boolean;
  readonly namesrvs: number;
  readonly brokers: number;
}

function count(text: string): number {
  const number = Number(text);
  if (!Number.isInteger(number) || number < 1 || number > 99)
    throw new InvalidArgumentError('expected a whole number from 1 to 99');
  return number;
}

/** The range leaves room for the ports that are derived from this one. */
function port(text: string): number {
  const number = Number(text);
  if (number === 0 || (Number.isInteger(number) && number >= 3000 && number <= 60_000)) return number;
  throw new InvalidArgumentError('expected 0, or a port from 3000 to 60000');
}

/** Creates the cluster directory and returns it with a cleanup function. */
function prepareDirectory(options: CommonOptions): { directory: string; cleanUp: () => void } {
  if (options.dir !== undefined) mkdirSync(options.dir, { recursive: true });
  const directory = options.dir === undefined ? mkdtempSync(join(tmpdir(), 'batonmq-')) : resolve(options.dir);
  const keep = options.keep === true || options.dir !== undefined;
  return {
    directory,
    cleanUp: () => {
      if (keep) process.stderr.write(`kept: ${directory}\n`);
      else rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

/** Runs `work` until it finishes or a signal arrives, then stops and cleans up once. */
async function runUntilSignal(
  work: () => Promise<number>,
  stop: () => Promise<void>,
  cleanUp: () => void,
): Promise<number> {
  let requestStop: () => void = () => {};
  const stopRequested = new Promise<number>((done) => (requestStop = () => done(130)));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => requestStop());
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

async function demo(options: CommonOptions & { readonly failovers: number }): Promise<number> {
  const { directory, cleanUp } = prepareDirectory(options);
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
  const command = process.env['npm_lifecycle_event'] === 'demo' ? 'npm start' : 'batonmq up';
  if (code === 0 && !options.json)
    process.stdout.write(`\nNext: "${command}" keeps a cluster running, with a web console, for your own clients.\n`);
  return code;
}

/** Shifts the console's port like all others, and takes a free one if that is in use. */
async function serveConsole(cluster: LocalCluster, firstPort: number): Promise<RunningConsole> {
  const { CONSOLE_PORT, startConsole } = await import('@batonmq/console');
  const options = { nameServers: cluster.namesrvAddress, controllers: cluster.controllerAddress };
  const port = firstPort === 0 ? 0 : CONSOLE_PORT + firstPort - NAMESRV_PORT;
  return startConsole({ ...options, port }).catch(() => startConsole({ ...options, port: 0 }));
}

function up(options: CommonOptions & { readonly port: number; readonly console: boolean }): Promise<number> {
  const { directory, cleanUp } = prepareDirectory(options);
  const { namesrvs: nameServers, brokers } = options;
  const cluster = new LocalCluster({ directory, nameServers, brokers, proxy: true, port: options.port || undefined });
  let webConsole: RunningConsole | undefined;
  let prompt: RestartPrompt | undefined;
  const work = async (): Promise<number> => {
    const startMs = performance.now();
    printStart({ directory, nameServers, brokers });
    await cluster.start();
    if (options.console) webConsole = await serveConsole(cluster, options.port);
    const master = await cluster.masterNode();
    const nodes = cluster.nodes.map(({ name, kind, address, pid }) => ({ name, kind, address, pid }));
    const addresses = {
      namesrvAddr: cluster.namesrvAddress,
      grpcEndpoint: cluster.grpcEndpoint,
      controllerAddr: cluster.controllerAddress,
      consoleUrl: webConsole?.url,
    };
    if (options.json) process.stdout.write(`${JSON.stringify({ ...addresses, nodes, directory })}\n`);
    else {
      process.stdout.write(`up after ${Math.round(performance.now() - startMs)} ms; Ctrl-C stops it\n\n`);
      if (webConsole) process.stdout.write(`  console (for your browser):    ${webConsole.url}\n`);
      process.stdout.write(`  name servers (for clients):    ${addresses.namesrvAddr}\n`);
      process.stdout.write(`  endpoint (for 5.x clients):    ${addresses.grpcEndpoint}\n`);
      process.stdout.write(`  controllers (for operators):   ${addresses.controllerAddr}\n`);
      for (const node of nodes)
        process.stdout.write(`  ${node.name.padEnd(14)} ${node.address.padEnd(20)} pid ${node.pid}\n`);
      const look = webConsole ? `open ${webConsole.url}` : 'connect a client';
      const kill = `, and kill the master (${master.name}, pid ${master.pid}) to see a failover`;
      process.stdout.write(`\nNext: ${look}${brokers > 1 ? kill : ''}.\n`);
    }
    prompt = new RestartPrompt(cluster.nodes);
    prompt.start();
    return new Promise(() => {});
  };
  const stop = async (): Promise<void> => {
    prompt?.stop();
    await webConsole?.stop();
    await cluster.stop();
  };
  return runUntilSignal(work, stop, cleanUp).then((code) => (code === 130 ? 0 : code));
}

const program = new Command('batonmq')
  .version(version())
  .description('A local RocketMQ-compatible cluster with automatic failover');
const common = (command: Command): Command =>
  command
    .option('--dir <directory>', 'data directory, kept between runs (default: a temporary directory, removed on exit)')
    .option('--keep', 'do not remove the temporary directory')
    .option('--namesrvs <count>', 'name servers, each with a controller', count, 3)
    .option('--brokers <count>', 'replicas of the group', count, 3);

common(program.command('demo'))
  .description('kill the master repeatedly under traffic and check for lost messages')
  .option('--failovers <count>', 'how many masters to kill', count, 3)
  .option('--json', 'one JSON line on standard output at the end')
  .action(async (options) => process.exit(await demo(options)));
common(program.command('up'))
  .description('keep a cluster running until Ctrl-C')
  .option(
    '--port <port>',
    'port of the first name server; shifts all other ports too; 0: random ports',
    port,
    NAMESRV_PORT,
  )
  .option('--no-console', 'do not serve the web console')
  .option('--json', 'the addresses as one JSON line on standard output')
  .action(async (options) => process.exit(await up(options)));

ignoreClosedPipes();
program.parseAsync().catch((error: unknown) => {
  process.stderr.write(`batonmq: ${textOf(error)}\n`);
  process.exit(1);
});
