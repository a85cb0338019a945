import { StatusError } from '../errors';
import { AddressScheme, type Endpoints } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';

/** A response repeats the endpoints for every queue. This is enough for 128 IPv4 addresses. */
const MAX_BYTES = 4096;
const ADDRESS_BYTES = 16;

/**
 * Returns the endpoints to advertise: those that the client used. By default this includes the port, which a port
 * mapping or load balancer may have changed.
 * @throws StatusError BAD_REQUEST
 */
export function endpointsFor(
  requested: Endpoints | null | undefined,
  config: Pick<ProxySettings, 'useEndpointPortFromRequest'>,
  own: { readonly host: string; readonly port: number },
): object {
  const addresses = (requested?.addresses ?? []).map(({ host, port }) => ({
    host,
    port: config.useEndpointPortFromRequest ? port : own.port,
  }));
  const bytes = addresses.reduce((sum, { host }) => sum + ADDRESS_BYTES + Buffer.byteLength(host), 0);
  if (bytes > MAX_BYTES) throw new StatusError('BAD_REQUEST', `the endpoints take ${bytes} B, at most ${MAX_BYTES}`);
  if (addresses.length === 0)
    return { scheme: own.host.includes(':') ? AddressScheme.IPv6 : AddressScheme.IPv4, addresses: [own] };
  return { scheme: requested?.scheme || AddressScheme.DOMAIN_NAME, addresses };
}
