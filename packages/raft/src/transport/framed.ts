import { textOf, type Connection, type Host, type Listener } from '@batonmq/host';
import type { Message } from '../core/message';
import type { NodeId } from '../core/types';
import { RaftError } from '../errors';
import { decodeHello, encodeBatch, encodeHello, type Hello } from '../proto/codec';
import { checkTransportOptions } from '../validation';
import { FrameSlicer, MAX_FRAME_BYTES, frameHeader } from './frames';
import { Admission } from './admission';
import { DEFAULT_TIMING } from './default-timing';
import { helloTo, validateHello } from './handshake';
import type { Channel, PeerLink } from './peer-link';
import { Peers } from './peers';
import {
  addressOf,
  selfOf,
  type Peer,
  type RaftTransport,
  type TransportIdentity,
  type TransportReceiver,
} from './transport';
import { UntrustedInput } from './untrusted-input';

/** Network settings of the framed TCP transport. */
interface FramedTransportOptions {
  /** Where to listen; by default the port of this node's own address among the peers, on all interfaces. */
  readonly listen?: { readonly host: string; readonly port: number };
  /** Timeout for connecting and for the handshake. Default 1000. */
  readonly connectTimeoutMs?: number;
}

const KEEPALIVE = Buffer.alloc(0);
const MAX_BUFFERED_BYTES = 8 << 20;

/**
 * Length-prefixed protobuf (| length u32 | body |) over plain TCP on a dedicated port. Both sides send a Hello, then
 * the connecting side sends Batches, and empty frames as keepalives, which the other side echoes. Used in
 * simulations.
 */
export class FramedTransport implements RaftTransport {
  private readonly peers: Peers;
  private readonly incoming = new Set<Connection>();
  private listener: Listener | undefined;
  private readonly admission: Admission;

  constructor(
    private readonly host: Pick<Host, 'network' | 'timers' | 'random' | 'checksums' | 'log'>,
    private readonly options: FramedTransportOptions = {},
  ) {
    checkTransportOptions(host, options, ['connectTimeoutMs']);
    this.peers = new Peers(host, (peer, link) => this.connect(peer, link));
    this.admission = new Admission(host, (peer, request) => this.query(peer, request));
  }

  /** Listens on `options.listen`, by default the port of this member's address. @throws HostError ADDRESS_IN_USE */
  async start(identity: TransportIdentity, receiver: TransportReceiver): Promise<void> {
    this.peers.start(identity, receiver);
    const listen = this.options.listen ?? { host: '0.0.0.0', port: addressOf(selfOf(identity)).port };
    this.listener = await this.host.network.listen(listen, (connection) => this.accept(connection));
    this.setPeers(identity.peers, 0, 0);
  }

  setPeers(peers: readonly Peer[], peersIndex: number, settledIndex: number): void {
    this.peers.set(peers, peersIndex, settledIndex);
  }

  /** The port it listens on, after start. */
  get port(): number {
    return this.listener?.port ?? 0;
  }

  /** Sends without waiting. Delivery is not guaranteed, and a loss is not reported. */
  send(to: NodeId, message: Message): void {
    this.peers.send(to, message);
  }

  /** Closes the listener and all connections. */
  async stop(): Promise<void> {
    this.peers.stop();
    for (const connection of this.incoming) connection.destroy();
    this.incoming.clear();
    const { listener } = this;
    this.listener = undefined;
    await listener?.close();
  }

  private async connect(peer: Peer, link: PeerLink): Promise<Channel> {
    const hello = this.admission.hello(this.peers.self, peer.id);
    let channel: FramedChannel | undefined;
    const { connection, response } = await this.handshake(peer, hello, {
      drain: () => link.flush(),
      close: (reason) => channel && link.lost(channel, reason),
    });
    const verdict = validateHello(this.peers.self, response);
    if (verdict.accepted) {
      channel = new FramedChannel(connection);
      return channel;
    }
    connection.destroy();
    throw new RaftError('PROTOCOL', verdict.because);
  }

  /** Sends a query on a temporary connection. */
  private async query(peer: Peer, request: Hello): Promise<Hello> {
    const { connection, response } = await this.handshake(peer, request, { drain: () => {}, close: () => {} });
    connection.destroy();
    return response;
  }

  private async handshake(
    peer: Peer,
    hello: Hello,
    on: { readonly drain: () => void; readonly close: (reason: string) => void },
  ): Promise<{ readonly connection: Connection; readonly response: Hello }> {
    const { host, port } = addressOf(peer);
    const timeoutMs = this.options.connectTimeoutMs ?? DEFAULT_TIMING.connectTimeoutMs;
    const connection = await this.host.network.connect({ host, port, timeoutMs });
    writeFrame(connection, encodeHello(hello));
    return new Promise((resolve, reject) => {
      let cancel = this.host.timers.after(timeoutMs, () => connection.destroy(new Error('no response to hello')));
      let silentMs = 0;
      const keepAlive = (): void => {
        silentMs += DEFAULT_TIMING.keepAliveMs;
        if (silentMs > DEFAULT_TIMING.lifetimeMs) connection.destroy(new Error('no response to keepalives'));
        else writeFrame(connection, KEEPALIVE);
      };
      const slicer = new FrameSlicer(4, MAX_FRAME_BYTES, (frame) => {
        silentMs = 0;
        if (frame.length === 0) return;
        const response = decodeHello(frame);
        cancel();
        cancel = this.host.timers.every(DEFAULT_TIMING.keepAliveMs, keepAlive);
        resolve({ connection, response });
      });
      connection.receive({
        data: (bytes) => slicer.push(bytes),
        drain: on.drain,
        close: (reason) => {
          cancel();
          const text = reason === undefined ? 'closed by the peer' : textOf(reason);
          reject(new RaftError('PROTOCOL', text));
          on.close(text);
        },
      });
    });
  }

  private accept(connection: Connection): void {
    if (!this.peers.running) return connection.destroy();
    this.incoming.add(connection);
    const timeoutMs = this.options.connectTimeoutMs ?? DEFAULT_TIMING.connectTimeoutMs;
    let peer: NodeId | undefined;
    let greeted = false;
    const input = new UntrustedInput(this.host, connection, timeoutMs);
    const slicer = new FrameSlicer(4, MAX_FRAME_BYTES, (frame) => {
      if (peer !== undefined && frame.length === 0) return writeFrame(connection, KEEPALIVE);
      if (peer !== undefined) return this.peers.take(peer, frame);
      if (greeted) throw new RaftError('PROTOCOL', 'frame received before the handshake completed');
      greeted = true;
      this.acceptHello(connection, decodeHello(frame)).then(
        (id) => {
          peer = id;
          if (id !== undefined) input.trust();
        },
        (error: unknown) => connection.destroy(error as Error),
      );
    });
    input.receive({ data: (bytes) => slicer.push(bytes), close: () => this.incoming.delete(connection) });
  }

  /** @returns the authenticated peer; undefined for a query or a rejected connection */
  private async acceptHello(connection: Connection, hello: Hello): Promise<NodeId | undefined> {
    const { self } = this.peers;
    const response = this.admission.handle(self, hello);
    if (response !== undefined) {
      writeFrame(connection, encodeHello(response));
      return undefined;
    }
    const verdict = await this.admission.authenticate(self, hello);
    if (!this.peers.running || connection.closed) return undefined;
    const rejection = verdict.accepted ? '' : verdict.because;
    writeFrame(connection, encodeHello(helloTo(this.peers.self, hello.from, rejection)));
    if (!verdict.accepted) {
      this.reject(connection, verdict.because);
      return undefined;
    }
    this.peers.greeted(verdict.peer, verdict.unknownPeerIndex);
    return verdict.peer.id;
  }

  private reject(connection: Connection, because: string): void {
    this.host.log.warn({ remote: connection.remote, reason: because }, 'rejected a raft peer');
    connection.end();
  }
}

class FramedChannel implements Channel {
  constructor(private readonly connection: Connection) {}

  get ready(): boolean {
    return this.connection.bufferedBytes < MAX_BUFFERED_BYTES;
  }

  get closed(): boolean {
    return this.connection.closed;
  }

  send(messages: readonly Message[]): void {
    writeFrame(this.connection, encodeBatch(messages));
  }

  close(): void {
    this.connection.end();
  }
}

function writeFrame(connection: Connection, body: Buffer): void {
  connection.write(frameHeader(body.length));
  connection.write(body);
}
