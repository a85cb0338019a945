// Pull load generator on one raw connection. It reuses one buffer and parses only three header fields: allocating 300
// MB/s would cause 10 ms GC pauses and make the client the bottleneck.
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { Requests } = require('../../packages/protocol/dist/index.js');
const { RequestCode, encodeFrame } = require('../../packages/remoting/dist/index.js');

const OFFSET_MOVED = 21;
/** Pull flag: the subscription comes with the request. */
const WITH_SUBSCRIPTION = 4;
const READ_BYTES = 256 << 10;
/** Frame length and header length. */
const PREFIX_BYTES = 8;
const [QUOTE, DIGITS] = Buffer.from('"0');
const [OPAQUE, CODE, NEXT] = ['"opaque":', '"code":', '"nextBeginOffset":'].map((name) => Buffer.from(name));
/** Placeholder for the offset in the request template. */
const SOMEWHERE = 987_654_321_012;
const EVERYTHING = { subscription: '*', expressionType: 'TAG' };

/** Extracts a numeric field from JSON text; NaN if absent. */
export function numberAt(json, name) {
  let at = json.indexOf(name);
  if (at < 0) return NaN;
  at += name.length;
  if (json[at] === QUOTE) at += 1;
  let value = 0;
  for (; json[at] >= DIGITS && json[at] < DIGITS + 10; at++) value = value * 10 + json[at] - DIGITS;
  return value;
}

/** Extracts frame headers and body sizes from a stream. */
export class Heads {
  #head = Buffer.alloc(64 << 10);
  #have = 0;
  #bodyLeft = 0;

  /**
   * @param onResponse gets each header, the size of its body, and with `keepsBodies` the body. The buffers are valid
   * only during the call
   * @param keepsBodies waits for each body instead of skipping it; a whole frame must then fit into 64 KiB
   */
  constructor(onResponse, keepsBodies = false) {
    this.onResponse = onResponse;
    this.keepsBodies = keepsBodies;
  }

  /** Whether the body of the last frame is incomplete. */
  get isInBody() {
    return this.#bodyLeft > 0;
  }

  take(bytes) {
    for (let at = 0; at < bytes.length;) {
      if (this.#bodyLeft > 0) {
        const skipped = Math.min(this.#bodyLeft, bytes.length - at);
        this.#bodyLeft -= skipped;
        at += skipped;
        continue;
      }
      const size = this.#have < PREFIX_BYTES ? PREFIX_BYTES : this.#keptBytes();
      if (size > this.#head.length) throw new Error(`expected at most ${this.#head.length} B, found ${size} B`);
      const copied = bytes.copy(this.#head, this.#have, at, Math.min(bytes.length, at + size - this.#have));
      this.#have += copied;
      at += copied;
      if (this.#have < PREFIX_BYTES || this.#have < this.#keptBytes()) continue;
      const headerEnd = this.#headerEnd();
      const body = this.keepsBodies ? this.#head.subarray(headerEnd, this.#have) : undefined;
      this.#bodyLeft = this.#frameEnd() - this.#have;
      this.#have = 0;
      this.onResponse(this.#head.subarray(PREFIX_BYTES, headerEnd), this.#frameEnd() - headerEnd, body);
    }
  }

  #headerEnd() {
    return PREFIX_BYTES + this.#head.readUIntBE(5, 3);
  }

  #frameEnd() {
    return 4 + this.#head.readUInt32BE(0);
  }

  #keptBytes() {
    return this.keepsBodies ? this.#frameEnd() : this.#headerEnd();
  }
}

/** @returns a function that encodes the request for an offset, reusing one buffer */
function requestFor(topic, queueId, filter) {
  const header = Requests.PullMessage.header.encode({
    consumerGroup: 'bench',
    topic,
    queueId,
    queueOffset: SOMEWHERE,
    maxMsgNums: 32,
    commitOffset: 0,
    sysFlag: WITH_SUBSCRIPTION,
    suspendTimeoutMillis: 0,
    subVersion: 0,
    ...filter,
  });
  const parts = [];
  encodeFrame({ code: RequestCode.PULL_MESSAGE, opaque: queueId, flag: 0, header }, (part) => parts.push(part));
  const [before, after] = Buffer.concat(parts).toString('latin1', PREFIX_BYTES).split(String(SOMEWHERE));
  const frame = Buffer.alloc(PREFIX_BYTES + before.length + String(SOMEWHERE).length + after.length);
  const offsetAt = PREFIX_BYTES + frame.write(before, PREFIX_BYTES, 'latin1');
  return (queueOffset) => {
    let end = offsetAt + frame.write(String(queueOffset), offsetAt, 'latin1');
    end += frame.write(after, end, 'latin1');
    frame.writeUInt32BE(end - 4, 0);
    frame.writeUInt32BE(end - PREFIX_BYTES, 4); // JSON is form 0, in the first byte
    return frame.subarray(0, end);
  };
}

/** @param address of a broker @param topic whose queues are read */
export async function pullLoad(address, topic) {
  const split = address.lastIndexOf(':');
  let heard = (_head, _bodyBytes) => {};
  let failed = (_error) => {};
  const heads = new Heads((head, bodyBytes) => heard(head, bodyBytes));
  const socket = createConnection({
    host: address.slice(0, split),
    port: Number(address.slice(split + 1)),
    noDelay: true,
    onread: {
      buffer: Buffer.alloc(READ_BYTES),
      callback: (size, buffer) => {
        heads.take(buffer.subarray(0, size));
        return true;
      },
    },
  });
  await once(socket, 'connect');
  socket.on('error', (error) => failed(error));
  socket.on('close', () => failed(new Error('the broker closed the connection')));

  return {
    /**
     * Scans `count` messages in each of the first `queues` queues concurrently, `times` times.
     * @returns messages per second, pull latency in ms, and the bytes of matching messages
     */
    async run(queues, count, { filter = EVERYTHING, times = 1 } = {}) {
      const latencies = [];
      const askedAt = new Float64Array(queues);
      let bytes = 0;
      let left = queues * times;
      const requests = Array.from({ length: queues }, (_, queueId) => requestFor(topic, queueId, filter));
      const sendPull = (queueId, queueOffset) => {
        askedAt[queueId] = performance.now();
        socket.write(requests[queueId](queueOffset));
      };
      const began = performance.now();
      await new Promise((resolve, reject) => {
        failed = reject;
        const offsets = new Float64Array(queues);
        heard = (head, bodyBytes) => {
          const opaque = numberAt(head, OPAQUE);
          const code = numberAt(head, CODE);
          const next = numberAt(head, NEXT);
          if (code === OFFSET_MOVED || !(next > offsets[opaque])) {
            return reject(new Error(`pull at ${offsets[opaque]}: ${head}`));
          }
          latencies.push(performance.now() - askedAt[opaque]);
          if (code === 0) bytes += bodyBytes;
          offsets[opaque] = next;
          if (next < count) {
            sendPull(opaque, next);
          } else if (--left === 0) {
            resolve(undefined);
          } else if (left >= queues) {
            offsets[opaque] = 0;
            sendPull(opaque, 0);
          }
        };
        for (let queueId = 0; queueId < queues; queueId++) sendPull(queueId, 0);
      });
      const perSecond = (queues * count * times * 1000) / (performance.now() - began);
      const sorted = Float64Array.from(latencies).sort();
      return { perSecond, p99Ms: sorted[Math.floor(sorted.length * 0.99)], bytes };
    },
    close: () => socket.destroy(),
  };
}
