import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http2';
import { GrpcError } from './framing';

export const CONTENT_TYPE = 'application/grpc';

/** The specification allows 8 digits; rounding up in a client can produce more. */
const TIMEOUT = /^\d{1,16}[HMSmun]$/;
const MS_PER_UNIT: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };
/** Details can quote the request, and clients limit the size of trailers to 8 KiB. Escaping can take 9 B each. */
const MAX_DETAILS_CHARS = 800;

/**
 * @returns the call's timeout in ms; Infinity if it has none
 * @throws GrpcError INTERNAL
 */
export function timeoutOf(headers: IncomingHttpHeaders): number {
  const text = headers['grpc-timeout'];
  if (text === undefined) return Infinity;
  if (typeof text !== 'string' || !TIMEOUT.test(text)) {
    throw new GrpcError('INTERNAL', `grpc-timeout is "${String(text)}", expected digits and one of H M S m u n`);
  }
  return parseInt(text, 10) * (MS_PER_UNIT[text.charAt(text.length - 1)] as number);
}

/**
 * Decompressed size cannot be metered in advance, and RocketMQ clients compress message bodies, not calls.
 * @throws GrpcError UNIMPLEMENTED if the client compresses its messages
 */
export function checkEncoding({ 'grpc-encoding': encoding = 'identity' }: IncomingHttpHeaders): void {
  if (encoding === 'identity') return;
  throw new GrpcError('UNIMPLEMENTED', 'compressed calls are not supported', { hint: 'disable gRPC compression' });
}

/** The trailers of a failed call. */
export function failureTrailers(status: number, details: string): OutgoingHttpHeaders {
  // The round trip through UTF-8 replaces lone surrogates, which encodeURI rejects.
  const text = Buffer.from(details.slice(0, MAX_DETAILS_CHARS)).toString();
  return { 'grpc-status': String(status), 'grpc-message': encodeURI(text), 'grpc-accept-encoding': 'identity' };
}
