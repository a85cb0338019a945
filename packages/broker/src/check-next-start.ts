import { ConfigError, checkMetricsKeys, validateBroker } from '@batonmq/config';
import type { Files } from '@batonmq/host';
import type { Capability } from './capability';
import { requireAccessControl } from './core/access/require-access-control';
import type { BrokerSettings } from './core/settings';

/** A store opens only with the sizes that its files have. */
const FIXED_KEYS = [
  'mappedFileSizeCommitLog',
  'mappedFileSizeConsumeQueue',
  'mapperFileSizeBatchConsumeQueue',
] as const;

/**
 * Checks the settings that an update leaves for the next start of a running broker.
 * @throws BatonError what that start would throw
 */
export function checkNextStart(
  next: BrokerSettings,
  running: BrokerSettings,
  capabilities: readonly Capability[],
  files: Files,
): void {
  validateBroker(next);
  checkMetricsKeys(next);
  requireAccessControl(next, capabilities);
  for (const { check } of capabilities) check?.(next, files);

  if (!next.enableControllerMode && next.brokerRole === 'SLAVE' && next.brokerId <= 0) {
    throw new ConfigError('CONFIG_INVALID', `brokerRole=SLAVE with brokerId=${next.brokerId}`, {
      key: 'brokerId',
      hint: 'first give the slave a unique brokerId above 0',
    });
  }

  const key = FIXED_KEYS.find((one) => next[one] !== undefined && next[one] !== running[one]);
  if (key === undefined) return;
  throw new ConfigError('CONFIG_INVALID', `${key} is ${next[key]}, but the files of this store have ${running[key]}`, {
    key,
    hint: 'another size needs a new store',
  });
}
