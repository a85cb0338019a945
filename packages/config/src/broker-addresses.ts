import { isLoopback } from '@batonmq/host/internals';
import { isWildcard } from './address-keys';
import { type BrokerConfig } from './schemas';

/** The ports a broker listens on and the addresses it advertises. */
export interface BrokerAddresses {
  /** `host:port` for clients. */
  readonly address: string;
  /** `host:port` of the VIP channel (listenPort - 2), used by admin tools and some clients. */
  readonly fastAddress: string;
  /** `host:port` for replication, on brokerIP2. */
  readonly haAddress: string;
  readonly host: string;
  readonly haHost: string;
  /** Bind address of the HA port. */
  readonly haBindAddress: string;
  readonly listenPort: number;
  readonly fastPort: number;
  readonly haPort: number;
}

type AddressKeys = Pick<BrokerConfig, 'brokerIP1' | 'brokerIP2' | 'listenPort' | 'haListenPort'> & {
  readonly bindAddress?: string;
  readonly haBindAddress?: string | undefined;
};

/**
 * Derives a broker's addresses. The fast port is listenPort - 2 (at least 0); the HA port is haListenPort, or
 * listenPort + 1 if that is unset. With listenPort 0 the derived ports are 0 (ephemeral) and known only after startup.
 * @source BrokerStartup, BrokerController
 */
export function brokerAddresses(config: AddressKeys): BrokerAddresses {
  const { brokerIP1: host, listenPort } = config;
  const { haHost, haBindAddress } = haInterface(config);
  const fastPort = Math.max(0, listenPort - 2);
  const haPort = config.haListenPort > 0 ? config.haListenPort : listenPort === 0 ? 0 : listenPort + 1;
  return {
    host,
    haHost,
    haBindAddress,
    listenPort,
    fastPort,
    haPort,
    address: joined(host, listenPort),
    fastAddress: joined(host, fastPort),
    haAddress: joined(haHost, haPort),
  };
}

/**
 * Where the HA port listens, and the host that slaves are told. RocketMQ listens on all interfaces whatever
 * `bindAddress` says, so its files rely on `brokerIP2` being reachable.
 */
function haInterface(config: AddressKeys): Pick<BrokerAddresses, 'haHost' | 'haBindAddress'> {
  const { brokerIP1, brokerIP2, bindAddress, haBindAddress } = config;
  const listeningOn = (address: string) => ({ haHost: brokerIP2, haBindAddress: address });
  if (haBindAddress) return listeningOn(haBindAddress);
  if (!bindAddress || isWildcard(bindAddress)) return listeningOn(bindAddress || '0.0.0.0');
  // brokerIP2 defaults to the machine's address, which must not expose a broker that is confined to loopback.
  if (isLoopback(bindAddress) && !isLoopback(brokerIP2)) return { haHost: bindAddress, haBindAddress: bindAddress };
  // An address that is shared with clients may be translated (NAT); a separate one is the replication network.
  return listeningOn(brokerIP2 === brokerIP1 ? bindAddress : brokerIP2);
}

/** RocketMQ's form: the port after the last colon, IPv6 without brackets. */
function joined(host: string, port: number): string {
  return `${host}:${port}`;
}
