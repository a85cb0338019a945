import { brokerConfig, brokerDataPaths, loadConfigLines, rejectMisreadPaths, type Defaults } from '@batonmq/config';
import type { Files } from '@batonmq/host';

/**
 * Reads a broker's file for a subcommand, which must find the same store as a start.
 * @param store overrides `storePathRootDir`
 * @throws ConfigError
 */
export function loadStoreKeys(
  files: Files,
  machine: Defaults,
  configFile: string | undefined,
  store?: string,
): Map<string, string> {
  const loaded = configFile === undefined ? undefined : loadConfigLines(files, configFile, [brokerConfig]);
  for (const { message, hint } of loaded?.lost ?? []) process.stderr.write(`mqbroker: ${message}; ${hint}\n`);

  const map = new Map(loaded?.map);
  if (store !== undefined) map.set('storePathRootDir', store);
  rejectMisreadPaths(files, brokerDataPaths(machine), map, loaded);
  return map;
}
