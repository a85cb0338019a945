import type { Socket } from 'node:net';
import type { HostTls, ListenAddress, Logger } from '../host';
import { readProxyHeader } from '../proxy-header';
import type { Admission } from './admission';
import type { TlsTurns } from './paced-tls-input';
import type { TlsAcceptor } from './tls-acceptor';

/** First byte of a TLS connection. No BatonMQ or RocketMQ frame starts with it. */
const TLS_HANDSHAKE = 0x16;

/** Timeout for the first bytes. RocketMQ 5.x clients open idle connections to probe availability. */
const FIRST_BYTE_TIMEOUT_MS = 120_000;

const NEW_CONNECTIONS = Symbol('new connections');

export interface HandshakeDeps {
  readonly log: Logger;
  readonly tls: Pick<HostTls, 'server'> | undefined;
  readonly acceptor: TlsAcceptor;
  /** Whether PROXY headers from this address are trusted. */
  readonly trusts: (address: string) => boolean;
  /** Applies the per-address limit to clients behind a trusted proxy. */
  readonly admission: Pick<Admission, 'admitFrom'>;
  /** Undefined without access control. */
  readonly turnsOf: (socket: Socket) => TlsTurns | undefined;
  readonly plainFrom?: ListenAddress['plainFrom'];
}

/**
 * Detects an optional PROXY header and then TLS or plaintext from the first bytes of a socket. Passes the socket to the
 * callback when it is ready, or closes it if the TLS mode does not allow it.
 * @source NettyRemotingServer.HandshakeHandler, TlsModeHandler
 */
export function openSocket(
  socket: Socket,
  deps: HandshakeDeps,
  deliver: (opened: Socket, announced: string | undefined) => void,
): void {
  detectProtocol(socket, deps, (isTls, remote) => {
    const { mode, certificate } = deps.tls?.server() ?? { mode: 'disabled', certificate: undefined };
    const reject = (reason: string): void => rejectSocket(socket, deps.log, reason);
    if (isTls && mode === 'disabled') return reject('TLS is disabled');
    if (isTls && certificate === undefined) return reject('no TLS certificate is configured');
    const plaintextAllowed = deps.plainFrom?.(remote ?? `${socket.remoteAddress}:${socket.remotePort}`) === true;
    if (!isTls && mode === 'enforcing' && !plaintextAllowed) return reject('TLS is required');
    if (isTls && certificate !== undefined) {
      deps.acceptor.take(socket, certificate, (secure) => deliver(secure, remote), deps.turnsOf(socket));
    } else {
      deliver(socket, remote);
    }
  });
}

/** @param next called with the socket paused after the header, and with the client address if the header is trusted */
function detectProtocol(
  socket: Socket,
  { log, trusts, admission, turnsOf }: Pick<HandshakeDeps, 'log' | 'trusts' | 'admission' | 'turnsOf'>,
  next: (isTls: boolean, remote: string | undefined) => void,
): void {
  let seen: Buffer = Buffer.alloc(0);
  let isAfterHeader = false;
  let remote: string | undefined;
  const close = (): void => void socket.destroy();

  const onData = (bytes: Buffer): void => {
    seen = seen.length === 0 ? bytes : Buffer.concat([seen, bytes]);
    if (!isAfterHeader) {
      const header = readProxyHeader(seen);
      if (header.kind === 'need-more') return;
      if (header.kind === 'malformed') return rejectSocket(socket, log, 'malformed PROXY header');

      isAfterHeader = true;
      const isProxy = trusts(socket.remoteAddress ?? '');
      if (header.kind === 'header') {
        if (isProxy) remote = header.source;
        seen = seen.subarray(header.bytes);
      }
      if (isProxy && !admission.admitFrom(socket, remote)) return;
      if (seen.length === 0) return;
    }

    socket.removeListener('data', onData).removeListener('end', close).setTimeout(0).removeListener('timeout', close);
    socket.pause();
    socket.unshift(seen);

    const proceed = (): void => {
      if (socket.destroyed) return;
      next(seen[0] === TLS_HANDSHAKE, remote);
      socket.removeListener('error', close);
    };
    // Thousands of idle connections can send their first bytes in the same tick.
    const turns = turnsOf(socket);
    if (turns === undefined) proceed();
    else turns.shares.run(NEW_CONNECTIONS, proceed);
  };

  socket.on('error', close).on('data', onData).on('end', close);
  socket.setTimeout(FIRST_BYTE_TIMEOUT_MS).on('timeout', close);
  socket.resume();
}

function rejectSocket(socket: Socket, log: Logger, reason: string): void {
  log.info({ remote: `${socket.remoteAddress}:${socket.remotePort}`, reason }, 'connection rejected');
  socket.destroy();
}

/** Overrides the socket's remote address, the only way to pass the client address to the HTTP/2 server. */
export function overrideRemoteAddress(socket: Socket, remote: string): void {
  const at = remote.lastIndexOf(':');
  Object.defineProperties(socket, {
    remoteAddress: { value: remote.slice(0, at).replace(/^\[|\]$/g, '') },
    remotePort: { value: Number(remote.slice(at + 1)) },
  });
}
