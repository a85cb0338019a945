import type { ProtocolDetector } from '@batonmq/remoting';

/** Start of the HTTP/2 connection preface. */
const PREFACE = Buffer.from('PRI ');

/** Detects gRPC connections, so that one port can serve both protocols (`enableRemotingLocalProxyGrpc`). */
export const grpcDetector = (take: ProtocolDetector['take']): ProtocolDetector => ({
  matches(firstBytes) {
    const seen = Math.min(firstBytes.length, PREFACE.length);
    if (!firstBytes.subarray(0, seen).equals(PREFACE.subarray(0, seen))) return 'no';
    return seen < PREFACE.length ? 'need-more' : 'yes';
  },
  take,
  tellsRefusal: true,
});
