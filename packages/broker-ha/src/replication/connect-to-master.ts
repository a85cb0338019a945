import type { Connection, Network } from '@batonmq/host';
import type { LinkSecurity } from './plaintext-policy';

const CONNECT_TIMEOUT_MS = 3000;
/** A slave writes its log once per read, so large reads save both kinds of system call. */
const READ_BUFFER_BYTES = 512 << 10;

/**
 * Connects to a master's HA port. Received bytes are valid only during the `data` call.
 * @throws HostError CONNECT_FAILED, CONNECT_TIMEOUT
 */
export function connectToMaster(
  network: Pick<Network, 'connect'>,
  target: { readonly host: string; readonly port: number },
  security: LinkSecurity,
): Promise<Connection> {
  return network.connect({ ...target, ...security, timeoutMs: CONNECT_TIMEOUT_MS, readBufferBytes: READ_BUFFER_BYTES });
}
