import { parseArgs } from 'node:util';
import { keysOf, type Capability } from '@batonmq/broker';
import { openS3, restoreGroup, tieredKeys, type RestoreReport } from '@batonmq/broker-tiered';
import {
  anyMachine,
  brokerAddresses,
  brokerConfig,
  readConfig,
  readEnvironment,
  remotingServerConfig,
} from '@batonmq/config';
import { codeOf, consoleLog, nodeHost, textOf } from '@batonmq/host';
import { shellWord } from '@batonmq/host/internals';
import { announceStore } from './announce-store';
import { loadStoreKeys } from './load-store-keys';

const USAGE = `usage: mqbroker restore -c <broker.conf> [--history <name>] [--whole-log]

Builds a store from tiered storage, for a replica group that has lost all its disks. The store directory must be empty.
  --history <name>  which uploads to use, if the bucket has several histories of the group
  --whole-log       download every segment, so that compacted topics are rebuilt
`;

const OPTIONS = {
  configFile: { type: 'string', short: 'c' },
  history: { type: 'string' },
  'whole-log': { type: 'boolean' },
} as const;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const mebibytes = (bytes: number): string => (bytes / 2 ** 20).toFixed(1);

/**
 * @param args the arguments after the subcommand
 * @returns the exit code
 */
export async function restoreCommand(args: string[], capabilities: readonly Capability[]): Promise<number> {
  const host = nodeHost(consoleLog('warn'));
  const release = host.keepAlive?.();
  try {
    const { configFile, history, 'whole-log': wholeLog } = parseArgs({ args, options: OPTIONS }).values;
    if (configFile === undefined) throw new Error(`no configuration file specified\n${USAGE}`);
    const machine = { ...anyMachine, ...host.machine, ...readEnvironment(process.env).machine };
    const map = loadStoreKeys(host.files, machine, configFile);
    const others = keysOf(capabilities.filter(({ keys }) => keys !== tieredKeys));
    const config = readConfig(
      [brokerConfig, remotingServerConfig, tieredKeys, ...others],
      map,
      configFile,
      machine,
    ).values;
    announceStore(config);

    let shown = -1;
    const onProgress = (done: number, total: number): void => {
      const percent = Math.floor((100 * done) / total);
      if (percent > shown) print(`${percent} %: ${mebibytes(done)} of ${mebibytes(total)} MiB`);
      shown = percent;
    };
    const options = {
      config,
      capabilities,
      openObjectStore: openS3,
      history,
      wholeLog,
      onProgress,
      onRetry: printRetry,
    };
    const report = await restoreGroup(host, options);
    printReport(report);
    if (report.lacksUsers) printUserRecovery(brokerAddresses(config).address, config.namesrvAddr);
    return 0;
  } catch (error) {
    const code = codeOf(error);
    process.stderr.write(`mqbroker restore: ${textOf(error)}${code === undefined ? '' : ` [${code}]`}\n`);
    return 1;
  } finally {
    release?.();
  }
}

function printRetry(error: Error, delayMs: number): void {
  print(`Retrying in ${(delayMs / 1000).toFixed(1)} s: ${textOf(error)}`);
}

function printReport({ history, remoteStart, localStart, end, metadataMs, missing }: RestoreReport): void {
  print(`Restored history ${history} with the metadata of ${new Date(metadataMs).toISOString()}.`);
  print(`The log has the offsets ${remoteStart} to ${end}; those from ${localStart} are on the local disk.`);
  print('Missing:');
  for (const line of missing) print(`  - ${line}`);
  print('Start this broker first. If the controllers remember the lost replicas, elect it with');
  print('`mqadmin electMaster --unclean`. Then start the other replicas with empty stores, and restart the consumers.');
}

function printUserRecovery(address: string, nameServers: string | undefined): void {
  const broker = [address, ...(nameServers ? ['-n', nameServers] : [])].map(shellWord).join(' ');
  print('');
  print('WARNING: no users were restored, so this group will deny applications. Once this broker is master, bring the');
  print('users back. Sign with the cluster credentials, in MQADMIN_ACCESS_KEY and MQADMIN_SECRET_KEY.');
  print('Copy them from the master of another group of this cluster:');
  print(`  mqadmin copyUser -f <master> -t ${broker}`);
  print(`  mqadmin copyAcl -f <master> -t ${broker}`);
  print('Or import a file of `mqadmin exportUsers`:');
  print(`  mqadmin importUsers -b ${broker} -f <file>`);
  print('Or create each of them again:');
  print(`  mqadmin createUser -b ${broker} -u <user> -p <password> -t Normal`);
  print(`  mqadmin createAcl -b ${broker} -s User:<user> -r <resources> -a <actions> -d Allow`);
}
