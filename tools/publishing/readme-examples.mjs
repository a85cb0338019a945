// What the install test takes from a package's README, and what each example needs in order to run.
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { installLineOf } from '../release/package-page.mjs';
import { ROOT } from '../release/workspace.mjs';

const LOCAL = '--property bindAddress=127.0.0.1';
const SERVER = { ready: /boot success/, flags: `${LOCAL} --property listenPort=$PORT` };

/**
 * The programs. The README's first command runs, with these flags to keep it on free ports of loopback. It must print
 * `ready` and keep running, or else print `prints` and exit with 0.
 */
const COMMANDS = {
  batonmq: { command: /^batonmq up/m, flags: '--temporary --single --port 0', ready: /Next: open http/ },
  console: { flags: '--port $PORT', ready: /http:\/\/127/ },
  mqadmin: { command: /^mqadmin clusterList/m, prints: /broker-a/ },
  mqbroker: SERVER,
  mqbrokercontainer: SERVER,
  mqcontroller: { ready: /boot success/, flags: LOCAL },
  mqnamesrv: SERVER,
  mqproxy: {
    flags: `${LOCAL} --property grpcServerPort=$PORT --property remotingListenPort=0`,
    ready: /startup successfully/,
  },
};

const BROKER_KEYS = `new Map([['storePathRootDir', 'store'], ['listenPort', '$PORT'], ['bindAddress', '127.0.0.1'], ['brokerIP1', '127.0.0.1']])`;

/**
 * The libraries. The README's first code block runs, between `first` and `then`. It must print `prints`, and each text
 * that the README has in a comment after a `console.log`. It must exit with 0, unless it has `ready`.
 */
const PROGRAMS = {
  admin: { prints: /queueId/ },
  auth: { then: 'console.log(await example())', prints: /admin/ },
  broker: { then: `console.log(await example('store'))`, prints: /code 0, queue offset 0/ },
  'broker-tiered': { then: `const broker = tieredBroker(${BROKER_KEYS}); await broker.start(); await broker.stop();` },
  client: { ready: /^hello$/m },
  'cluster-client': { prints: /^\d+$/m },
  config: {
    then: `(await import('node:fs')).writeFileSync('broker.conf', 'listenPort=20911');
      console.log(readBroker((await import('@batonmq/host')).nodeHost(), 'broker.conf').listenPort)`,
    prints: /20911/,
  },
  console: { prints: /http:\/\/127/ },
  controller: { then: `console.log(await example($PORT, 'data'))`, prints: /n0:127/ },
  launcher: { then: 'await main()', ready: /greeter says: hello/ },
  message: { then: 'console.log(example())', prints: /hello order-7/ },
  metrics: { then: 'console.log(await example())', prints: /topic="orders"\} 3/ },
  namesrv: { then: `console.log(await example('kvConfig.json'))`, prints: /17: No topic route/ },
  otlp: { then: 'console.log(await example())', prints: /shop_orders/ },
  proxy: {
    then: `const transport = () => ({ port: 8081, start: async () => console.log('serving'), stop() {}, close() {} });
      await (await example((await import('@batonmq/host')).nodeHost(), transport)).stop()`,
    prints: /serving/,
  },
  'proxy-node': { then: `console.log(await example('127.0.0.1:9876'))`, prints: /^\d+$/m },
  raft: { first: `const directory = 'data';` },
  remoting: { then: 'console.log(await example())', prints: /hello Go hello Go/ },
};

const readmeOf = (directory) => readFileSync(join(ROOT, directory, 'README.md'), 'utf8');

/** The other packages that the README's install line names; undefined if it has no such line. */
export const alsoNeededBy = ({ directory }) => installLineOf(readmeOf(directory))?.alsoNeeded;

/** Reads a package's README. `command` and `program` are undefined if it has none. */
export function examplesOf({ directory, shortName, manifest }) {
  const readme = readmeOf(directory);
  return {
    command: shortName in COMMANDS ? commandOf(readme, Object.keys(manifest.bin)[0], COMMANDS[shortName]) : undefined,
    program: programOf(readme, PROGRAMS[shortName] ?? {}),
  };
}

function commandOf(readme, bin, { command = new RegExp(`^${bin} [^#\\n]*`, 'm'), flags = '', ready, prints }) {
  const line = command.exec(readme)?.[0];
  if (line === undefined) throw new Error(`the README has no command that matches ${command}`);
  const configFile = / -c (\S+)/.exec(line)?.[1];
  const config = new RegExp(`^cat >${configFile} <<EOF\n([^]*?)^EOF`, 'm').exec(readme)?.[1];
  if (configFile !== undefined && config === undefined) throw new Error(`the README does not show ${configFile}`);
  return { line: `${line} ${flags}`, configFile, config, ready, prints };
}

function programOf(readme, { first = '', then = '', ready = undefined, prints = undefined }) {
  const code = /^```[tj]s\n([^]*?)^```/m.exec(readme)?.[1];
  if (code === undefined) return undefined;
  if (/^export (async )?function /m.test(code) && then === '') {
    throw new Error('the example only defines a function; call it, in the README or in PROGRAMS');
  }
  const specifiers = [...code.matchAll(/ from '(@[^/']+\/[^/']+|[^/']+)/g)].map(([, name]) => name);
  return {
    source: `${first}\n${code}\n${then}`,
    imports: specifiers.filter((name) => !isBuiltin(name)),
    // A comment may go on with an explanation: `// 5: committed and applied`.
    printedLines: [...code.matchAll(/^ *console\.log\(.*\); \/\/ ([^:\n]*)/gm)].map(([, text]) => text),
    ready,
    prints,
  };
}
