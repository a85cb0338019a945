// The ports and keys of a development cluster, whether it runs in one process or in several.
import { freePorts } from '@batonmq/host';
import { bindKeys } from './bind-keys';

export const NAMESRV_PORT = 9876;
export const CONTROLLER_PORT = 9878;
export const LISTEN_PORT = 10911;
export const GRPC_PORT = 8081;

/** A developer's disk is mostly filled by other data, so its usage in percent says little. */
export const BROKER_KEYS = { diskSpaceSufficientBytes: 2 * 1024 ** 3 };

/**
 * Ports for `count` servers whose usual port is `standard`.
 * @param namesrvPort its distance from 9876 shifts all ports; undefined selects free ones
 * @param offsets the ports that each server uses, relative to its own
 */
export async function shiftedPorts(
  namesrvPort: number | undefined,
  standard: number,
  count: number,
  offsets?: readonly number[],
): Promise<number[]> {
  if (namesrvPort === undefined) return freePorts(count, offsets);
  return Array.from({ length: count }, (_, index) => standard + namesrvPort - NAMESRV_PORT + 10 * index);
}

export const proxyKeys = (namesrvAddr: string, bindAddress: string, port: number): Record<string, string> => ({
  namesrvAddr,
  ...bindKeys(bindAddress),
  grpcServerPort: String(port),
  // Not RocketMQ's 8080, which the application under development often uses.
  remotingListenPort: String(port + 1),
  grpcShutdownTimeSeconds: '1',
});

/** The remoting address of a proxy that runs with `proxyKeys`. */
export const remotingAddressOf = (grpcEndpoint: string): string =>
  grpcEndpoint.replace(/(?<=:)\d+$/, (port) => String(Number(port) + 1));

/**
 * The recommended key that depends on the number of replicas (docs/evaluation/durability.md). With fewer than three, it
 * would turn the failure of one replica into an outage.
 */
export const durabilityKeys = (replicas: number): Record<string, string> =>
  replicas >= 3 ? { minInSyncReplicas: '2' } : {};
