import { brokerConfig, readOptions, remotingServerConfig, type Options } from '@batonmq/config';
import type { Host, Lifecycle } from '@batonmq/host';
import { withAdmission } from '@batonmq/host/internals';
import { fallbackAccess } from './capabilities/access/fallback-access';
import { FallbackForwarder } from './capabilities/forwarding/fallback-forwarder';
import { catalogOf, keysOf, type CapabilityDeclaration } from './capability';
import type { BrokerSettings } from './core/settings';

/** Serves the ports of a broker whose process is down. */
export interface BrokerFallback extends Lifecycle {
  /** Tells it whether the broker is accepting connections again, so that it can hand its clients back. */
  brokerServes(serves: boolean): void;
}

/**
 * Creates the server that a supervisor runs while its broker restarts. It forwards requests to the present master, with
 * the access control of the broker. Pass the arguments of that `Broker`.
 * @throws ConfigError for an unknown key or an invalid value; AuthError BAD_SETTING
 */
export function brokerFallback(
  host: Host,
  config: Options<BrokerSettings>,
  capabilities: readonly CapabilityDeclaration[],
): BrokerFallback {
  const schemas = [brokerConfig, remotingServerConfig, ...keysOf(capabilities)] as const;
  const settings = readOptions(schemas, config, 'the options of brokerFallback', host.machine);
  const catalog = catalogOf(capabilities);
  return new FallbackForwarder(
    withAdmission(host, config, { servesMessages: true }),
    settings,
    fallbackAccess(host, settings, catalog),
    catalog,
  );
}
