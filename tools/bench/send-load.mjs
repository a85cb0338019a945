// Send load generator: pipelines one prepared frame on raw connections, so the server is never idle. It patches eight
// bytes and reads six per message, to keep client cost negligible.
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { Requests } = require('../../packages/protocol/dist/index.js');
const { RequestCode, encodeFrame } = require('../../packages/remoting/dist/index.js');

/** With RocketMQ's binary header: length 4, header word 4, code 2, language 1, version 2, then the opaque. */
const CODE_AT = 8;
const OPAQUE_AT = 13;
/** Frames per write; enough to fill one event-loop tick of the server. */
const BATCH = 64;
const NO_ID = '0'.repeat(32);
const NO_LITE_TOPIC = '_'.repeat(8);

/** The lite topic with this number. */
export const liteTopicName = (number) => `session-${hex(number)}`;

const hex = (opaque) => opaque.toString(16).padStart(8, '0');

function preparedFrame(topic, queueId, bytes, isLite) {
  const lite = isLite ? `__LITE_TOPIC\u0001session-${NO_LITE_TOPIC}\u0002` : '';
  const header = Requests.SendMessageV2.header.encode({
    producerGroup: 'bench',
    topic,
    defaultTopic: 'TBW102',
    defaultTopicQueueNums: 4,
    queueId,
    sysFlag: 0,
    bornTimestamp: Date.now(),
    flag: 0,
    properties: `UNIQ_KEY\u0001${NO_ID}\u0002WAIT\u0001true\u0002${lite}`,
    reconsumeTimes: 0,
    unitMode: false,
    batch: false,
  });
  const parts = [];
  const frame = { code: RequestCode.SEND_MESSAGE_V2, opaque: 0, flag: 0, header, body: Buffer.alloc(bytes, 'x') };
  encodeFrame({ ...frame, serializeType: 'ROCKETMQ' }, (part) => parts.push(part));
  return Buffer.concat(parts);
}

/** Parses the response at `at`. BatonMQ uses the request's header format; RocketMQ always uses JSON. */
function respondAt(data, at) {
  if (data[at + 4] === 1) return { code: data.readInt16BE(at + CODE_AT), opaque: data.readInt32BE(at + OPAQUE_AT) };
  return JSON.parse(data.toString('utf8', at + 8, at + 8 + data.readUIntBE(at + 5, 3)));
}

/** One connection, its window and its queue. */
class SendConnection {
  #frame;
  #idAt;
  #batch;
  #sentAt;
  #window;
  #rest = Buffer.alloc(0);
  #toSend = 0;
  #toHear = 0;
  #next = 0;
  #latencies = new Float64Array(0);
  #done = (_error) => {};
  #nextLiteTopic;
  #liteTopicAt;

  constructor(socket, frame, window, nextLiteTopic) {
    this.#nextLiteTopic = nextLiteTopic;
    this.#liteTopicAt = frame.indexOf(NO_LITE_TOPIC);
    this.socket = socket;
    this.#frame = frame;
    this.#idAt = frame.indexOf(NO_ID) + 24;
    this.#batch = Buffer.concat(Array.from({ length: BATCH }, () => frame));
    this.#window = window;
    this.#sentAt = new Float64Array(window);
    socket.on('data', (bytes) => this.#heard(bytes));
    socket.on('error', (error) => this.#done(error));
    socket.on('close', () => this.#done(new Error('the broker closed the connection')));
  }

  /** Sends a number of messages. @returns each message's latency in ms */
  run(count) {
    this.#latencies = new Float64Array(count);
    this.#toSend = count;
    this.#toHear = count;
    return new Promise((resolve, reject) => {
      this.#done = (error) => (error ? reject(error) : resolve(this.#latencies));
      this.#send(Math.min(count, this.#window));
    });
  }

  #send(count) {
    this.#toSend -= count;
    const now = performance.now();
    while (count > 0) {
      const size = Math.min(count, BATCH);
      for (let i = 0, at = 0; i < size; i++, at += this.#frame.length) {
        const opaque = (this.#next + 1) & 0x7fff_ffff;
        this.#next = opaque;
        this.#sentAt[opaque % this.#window] = now;
        this.#batch.writeInt32BE(opaque, at + OPAQUE_AT);
        this.#batch.write(hex(opaque), at + this.#idAt, 'latin1');
        if (this.#nextLiteTopic) this.#batch.write(hex(this.#nextLiteTopic()), at + this.#liteTopicAt, 'latin1');
      }
      this.socket.write(Buffer.from(this.#batch.subarray(0, size * this.#frame.length)));
      count -= size;
    }
  }

  #heard(bytes) {
    const data = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    const now = performance.now();
    let at = 0;
    let heard = 0;
    while (data.length - at >= 4 && data.length - at >= data.readUInt32BE(at) + 4) {
      const { code, opaque } = respondAt(data, at);
      if (code !== 0) return this.#done(new Error(`send failed with code ${code}`));
      this.#latencies[--this.#toHear] = now - this.#sentAt[opaque % this.#window];
      at += data.readUInt32BE(at) + 4;
      heard += 1;
    }
    this.#rest = data.subarray(at);
    if (this.#toHear === 0) this.#done();
    else if (this.#toSend > 0) this.#send(Math.min(heard, this.#toSend));
  }
}

/**
 * @param address of the master
 * @param options topic with at least as many queues as connections, bytes of a body; `nextLiteTopic` returns the number
 * of each message's lite topic
 */
export async function sendLoad(address, options) {
  const { topic, bytes, connections = 4, window = 64, nextLiteTopic } = options;
  const port = Number(address.slice(address.lastIndexOf(':') + 1));
  const host = address.slice(0, address.lastIndexOf(':'));
  const workers = [];
  for (let i = 0; i < connections; i++) {
    const socket = createConnection({ host, port, noDelay: true });
    await once(socket, 'connect');
    const frame = preparedFrame(topic, i, bytes, nextLiteTopic !== undefined);
    workers.push(new SendConnection(socket, frame, window, nextLiteTopic));
  }
  return {
    /** @returns sends per second, and milliseconds to the acknowledgement */
    async run(count) {
      const each = Math.ceil(count / connections);
      const began = performance.now();
      const all = await Promise.all(workers.map((worker) => worker.run(each)));
      const seconds = (performance.now() - began) / 1000;
      const latencies = Float64Array.from(all.flatMap((one) => [...one])).sort();
      const at = (share) => latencies[Math.floor(latencies.length * share)];
      return { perSecond: latencies.length / seconds, p50Ms: at(0.5), p99Ms: at(0.99), maxMs: latencies.at(-1) };
    },
    close: () => workers.forEach(({ socket }) => socket.destroy()),
  };
}
