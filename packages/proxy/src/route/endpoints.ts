import { StatusError } from '../errors';
import { AddressScheme, type Endpoints, type Resource } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';

/** A response repeats the endpoints for every queue. This is enough for 128 IPv4 addresses. */
const MAX_BYTES = 4096;
const ADDRESS_BYTES = 16;
const QUEUE_BYTES = 40;
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;

const bytesOf = (addresses: readonly { readonly host: string }[] = []): number =>
  addresses.reduce((sum, { host }) => sum + ADDRESS_BYTES + Buffer.byteLength(host), 0);

/** Call before building a response that repeats the topic and endpoints per queue. @throws StatusError BAD_REQUEST */
export function checkRouteSize(queues: number, topic?: Resource | null, endpoints?: Endpoints | null): void {
  const topicBytes = Buffer.byteLength((topic?.name ?? '') + (topic?.resourceNamespace ?? ''));
  const bytes = queues * (QUEUE_BYTES + topicBytes + bytesOf(endpoints?.addresses));
  if (bytes <= MAX_RESPONSE_BYTES) return;
  throw new StatusError(
    'BAD_REQUEST',
    `${queues} queues with these endpoints take ${bytes} B, at most ${MAX_RESPONSE_BYTES}`,
    {
      hint: 'use fewer queues, or one domain name as the endpoint',
    },
  );
}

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
  const bytes = bytesOf(addresses);
  if (bytes > MAX_BYTES) throw new StatusError('BAD_REQUEST', `the endpoints take ${bytes} B, at most ${MAX_BYTES}`);
  if (addresses.length === 0) {
    return { scheme: own.host.includes(':') ? AddressScheme.IPv6 : AddressScheme.IPv4, addresses: [own] };
  }
  return { scheme: requested?.scheme || AddressScheme.DOMAIN_NAME, addresses };
}
