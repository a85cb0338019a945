import { parseArgs } from 'node:util';
import { StoppedStore } from '@batonmq/broker';
import { anyMachine, readConfig, readEnvironment, storeConfig } from '@batonmq/config';
import { codeOf, nodeHost, silentLog, textOf } from '@batonmq/host';
import { announceStore } from './announce-store';
import { loadStoreKeys } from './load-store-keys';

/** @returns the exit code */
type Work = (store: StoppedStore) => Promise<number>;

/** A subcommand for the store of a stopped broker. It takes the arguments after its name, and returns the exit code. */
function storeCommand(name: string, purpose: string, work: Work): [string, (args: string[]) => Promise<number>] {
  const usage = `usage: mqbroker ${name} (-c <broker.conf> | --store <storePathRootDir>)\n\n${purpose}\n`;
  const run = async (args: string[]): Promise<number> => {
    const host = nodeHost(silentLog);
    try {
      const options = { configFile: { type: 'string', short: 'c' }, store: { type: 'string' } } as const;
      const { configFile, store } = parseArgs({ args, options }).values;
      if (configFile === undefined && store === undefined) throw new Error(`no store specified\n${usage}`);
      const machine = { ...anyMachine, ...host.machine, ...readEnvironment(process.env).machine };
      const map = loadStoreKeys(host.files, machine, configFile, store);
      const { values } = readConfig([storeConfig], map, configFile ?? '--store', machine);
      announceStore(values);
      return await work(new StoppedStore(host, { ...values, authConfigPath: map.get('authConfigPath') }));
    } catch (error) {
      const code = codeOf(error);
      process.stderr.write(`mqbroker ${name}: ${textOf(error)}${code === undefined ? '' : ` [${code}]`}\n`);
      return 1;
    }
  };
  return [name, run];
}

function listFiles(label: string, names: readonly string[]): number {
  process.stdout.write(names.length === 0 ? 'nothing to do\n' : `${label}: ${names.join(', ')}\n`);
  return 0;
}

export const storeCommands = [
  storeCommand(
    'checkpointMetadata',
    'Merges the metadata journal of a killed broker into topics.json and the other JSON files, so that a Java broker\n' +
      'can open the store. The broker must be stopped.',
    async (store) => listFiles('written', await store.checkpointMetadata()),
  ),
  storeCommand(
    'importMetadata',
    'Accepts edits of topics.json and the other JSON files, which the next start would otherwise undo as damage. They\n' +
      'reach the other replicas if this broker becomes master. The broker must be stopped.',
    async (store) => listFiles('imported', await store.importMetadata()),
  ),
  storeCommand(
    'verifyStore',
    'Checks the commit log, the queues and the metadata files, and changes nothing. The broker must be stopped.\n' +
      'Exits with 1 if there is a problem.',
    async (store) => {
      const problems = await store.verify((done, total) =>
        process.stderr.write(`checked ${done} of ${total} commit log files\n`),
      );
      for (const { file, what, advice } of problems) process.stdout.write(`${file}: ${what}\n  ${advice}\n`);
      if (problems.length === 0) process.stdout.write('no problem found\n');
      return problems.length === 0 ? 0 : 1;
    },
  ),
];
