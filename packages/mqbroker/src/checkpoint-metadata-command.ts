import { parseArgs } from 'node:util';
import { checkpointMetadata } from '@batonmq/broker';
import { anyMachine, loadConfigFile, readConfig, readEnvironment, storeConfig } from '@batonmq/config';
import { codeOf, nodeHost, silentLog, textOf } from '@batonmq/host';

const USAGE = `usage: mqbroker checkpointMetadata (-c <broker.conf> | --store <storePathRootDir>)

Merges the metadata journal of a killed broker into topics.json and the other JSON files, so that a Java broker
can open the store. The broker must be stopped.
`;

/**
 * @param args the arguments after the subcommand
 * @returns the exit code
 */
export async function checkpointMetadataCommand(args: string[]): Promise<number> {
  const host = nodeHost(silentLog);
  try {
    const options = { configFile: { type: 'string', short: 'c' }, store: { type: 'string' } } as const;
    const { configFile, store } = parseArgs({ args, options }).values;
    if (configFile === undefined && store === undefined) throw new Error(`no store specified\n${USAGE}`);
    const map = new Map(configFile === undefined ? [] : loadConfigFile(host.files, configFile));
    if (store !== undefined) map.set('storePathRootDir', store);
    const machine = { ...anyMachine, ...host.machine, ...readEnvironment(process.env).machine };
    const written = await checkpointMetadata(
      host,
      readConfig([storeConfig], map, configFile ?? '--store', machine).values,
    );
    process.stdout.write(written.length === 0 ? 'nothing to do\n' : `written: ${written.join(', ')}\n`);
    return 0;
  } catch (error) {
    const code = codeOf(error);
    process.stderr.write(`mqbroker checkpointMetadata: ${textOf(error)}${code === undefined ? '' : ` [${code}]`}\n`);
    return 1;
  }
}
