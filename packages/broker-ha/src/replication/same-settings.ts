import { HaError } from '../errors';
import type { HaInfo } from './master-queries';

/**
 * A slave copies the master's bytes, so both must lay them out in the same way. A Java master reports no settings.
 * @throws HaError HA_SETTINGS_DIFFER
 */
export function requireSameSettings(master: HaInfo | undefined, fileSize: number, sharedSettings?: string): void {
  const { commitLogFileSize: masterFileSize, sharedSettings: masterSettings } = master ?? {};
  if (masterFileSize !== undefined && masterFileSize !== fileSize) {
    const found = `mappedFileSizeCommitLog is ${fileSize}, but ${masterFileSize} on the master`;
    throw new HaError('HA_SETTINGS_DIFFER', found, {
      hint: "use the master's value, or unset the key; if this store has log files of the other size, move its directory aside",
    });
  }
  if (masterSettings !== undefined && masterSettings !== sharedSettings) {
    throw new HaError('HA_SETTINGS_DIFFER', `the settings are ${sharedSettings}, but ${masterSettings} on the master`, {
      hint: "use the master's values; to change them, stop all replicas of the group",
    });
  }
}
