import { once } from 'node:events';
import { createConnection } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Heads, numberAt } from '../../pull-load.mjs';

const [OPAQUE, CODE] = ['"opaque":', '"code":'].map((name) => Buffer.from(name));
const NO_BODY = Buffer.alloc(0);
const int32 = (value) => String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);

/** The start of a frame with a JSON header, as latin1 text. */
export const frameHead = (json, bodyBytes) => int32(4 + json.length + bodyBytes) + int32(json.length) + json;

/**
 * A remoting connection that costs little CPU time, because it shares the cores with the servers. It sends JSON
 * headers, as RocketMQ's clients do by default. It does not copy request bodies, and skips response bodies
 * unless it is opened with `keepsBodies`.
 */
export class Connection {
  #socket;
  #pending = new Map();
  #opaque = 0;

  static async open(address, { tls = false, keepsBodies = false } = {}) {
    const connection = new Connection(address, tls, keepsBodies);
    await once(connection.#socket, tls ? 'secureConnect' : 'connect');
    return connection;
  }

  constructor(address, tls, keepsBodies) {
    const [host, port] = address.split(':');
    const heads = new Heads((head, _bodyBytes, body) => {
      const opaque = numberAt(head, OPAQUE);
      const onResponse = this.#pending.get(opaque);
      this.#pending.delete(opaque);
      onResponse?.(numberAt(head, CODE), head, body);
    }, keepsBodies);
    const callback = (size, bytes) => {
      heads.take(bytes.subarray(0, size));
      return true;
    };
    const onread = { buffer: Buffer.alloc(256 << 10), callback };
    const target = { host, port: Number(port), onread };
    this.#socket = tls ? connectTls({ ...target, rejectUnauthorized: false }) : createConnection(target);
    this.#socket.setNoDelay();
    this.#socket.on('error', () => {}); // 'close' follows
    this.#socket.on('close', () => this.#pending.forEach((onResponse) => onResponse(NaN, 'the connection closed')));
  }

  /**
   * @param fields `extFields` as JSON
   * @param onResponse gets the code, the header and a kept body; the buffers are valid only during the call
   */
  request(code, fields, onResponse, body = NO_BODY) {
    const socket = this.#socket;
    if (socket.destroyed) return onResponse(NaN, 'the connection closed');
    this.#pending.set(++this.#opaque, onResponse);
    if (socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    const json = `{"code":${code},"extFields":${fields},"flag":0,"language":"JAVA","opaque":${this.#opaque},"serializeTypeCurrentRPC":"JSON","version":475}`;
    socket.write(frameHead(json, body.length), 'latin1');
    if (body.length > 0) socket.write(body);
  }

  close() {
    this.#socket.destroy();
  }
}
