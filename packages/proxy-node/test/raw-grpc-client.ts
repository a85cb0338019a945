import { connect, type ClientHttp2Session, type ClientHttp2Stream, type SecureClientSessionOptions } from 'node:http2';
import { messagingService } from '@batonmq/proxy';

export interface Status {
  readonly code: number;
  readonly message: string;
}

const definitionOf = (method: string) => messagingService[method] as (typeof messagingService)[string];

/** The gRPC length prefix of a message. */
export function prefixOf(length: number): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(length, 1);
  return prefix;
}

/** A request as it goes over the wire. */
export function framed(method: string, request: object): Buffer {
  const bytes = Buffer.isBuffer(request) ? request : definitionOf(method).requestSerialize(request);
  return Buffer.concat([prefixOf(bytes.length), bytes]);
}

/** A raw gRPC client on one connection. It can violate the protocol and never reconnects. */
export class RawGrpcClient {
  readonly session: ClientHttp2Session;
  readonly closed: Promise<unknown>;

  constructor(scheme: 'http' | 'https', port: number, options: SecureClientSessionOptions = {}) {
    const lenient = { rejectUnauthorized: false, servername: 'proxy', maxSessionMemory: 4096, ...options };
    this.session = connect(`${scheme}://127.0.0.1:${port}`, lenient).on('error', () => {});
    this.closed = new Promise((resolve) => this.session.once('close', resolve));
  }

  begin(method: string, headers: object = {}): ClientHttp2Stream {
    const usual = { ':method': 'POST', ':path': definitionOf(method).path, 'content-type': 'application/grpc' };
    return this.session.request({ ...usual, 'x-mq-client-id': 'bare', ...headers }).on('error', () => {});
  }

  /** @returns the response status; undefined if there was no response */
  async invoke(method: string, request: object): Promise<Status | undefined> {
    const pieces: Buffer[] = [];
    const stream = this.begin(method).on('data', (piece: Buffer) => pieces.push(piece));
    await new Promise((resolve) => stream.once('close', resolve).end(framed(method, request)));
    if (pieces.length === 0) return undefined;
    return (definitionOf(method).responseDeserialize(Buffer.concat(pieces).subarray(5)) as { status: Status }).status;
  }

  async isServed(): Promise<boolean> {
    return (await this.invoke('QueryRoute', {})) !== undefined;
  }
}
