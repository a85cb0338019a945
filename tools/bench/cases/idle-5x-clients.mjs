// Measures the proxy's memory per idle client with an open stream.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { messagingService } = require('../../../packages/proxy/dist/index.js');
const { path, requestSerialize } = messagingService.Telemetry;

export const title =
  '5,000 idle 5.x clients, each with a connection and its telemetry stream; then 50 that ask and never read';
export const variants = { 'plain text': 1 };
/** `kbPerClient`: per idle client. `kbPerUnread`: per client with 10 MB of unread responses. */
export const measurements = { kbPerClient: 'less', kbPerUnread: 'less' };

const CLIENTS = 5000;
const UNREAD = 50;
const RESPONSES = 1000;
const AT_ONCE = 100;

export async function open(side) {
  const cluster = await side.cluster({ nameServers: 1, brokers: 1, proxy: true });
  const { pid } = cluster.nodes.find(({ name }) => name.startsWith('proxy'));
  const clients = [];
  const gather = async (count, each) => {
    for (let begun = 0; begun < count; begun += AT_ONCE) {
      await Promise.all(Array.from({ length: Math.min(AT_ONCE, count - begun) }, () => each()));
    }
  };
  const idle = async () => {
    const stream = telemetry(cluster.grpcEndpoint, clients);
    stream.write(settings(''));
    await once(stream, 'data');
    stream.resume();
  };
  /** Each response echoes the 10 KB settings. */
  const deaf = async () => {
    const stream = telemetry(cluster.grpcEndpoint, clients);
    const request = settings('x'.repeat(10_000));
    const closed = new Promise((resolve) => stream.once('close', resolve));
    for (let asked = 0; asked < RESPONSES && !stream.destroyed; asked += 1) {
      await Promise.race([closed, new Promise((resolve) => stream.write(request, resolve))]);
    }
  };
  return {
    async round() {
      // Warm up, to exclude modules loaded for the first client.
      await gather(AT_ONCE, idle);
      const emptyKb = await settledKb(pid);
      await gather(CLIENTS, idle);
      const fullKb = await settledKb(pid);
      await gather(UNREAD, deaf);
      const deafKb = await settledKb(pid);
      for (const client of clients.splice(0)) client.destroy();
      return { kbPerClient: (fullKb - emptyKb) / CLIENTS, kbPerUnread: (deafKb - fullKb) / UNREAD };
    },
    close() {},
  };
}

let names = 0;
function telemetry(endpoint, clients) {
  const client = connect(`http://${endpoint}`).on('error', () => {});
  clients.push(client);
  const headers = {
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
    'x-mq-client-id': `idle-${names++}`,
    'x-mq-language': 'JAVA',
    'x-mq-client-version': '5.0.7',
  };
  return client.request(headers, { endStream: false }).on('error', () => {});
}

/** gRPC framing: a compression byte and a four-byte length. */
function settings(hostname) {
  const message = requestSerialize({ settings: { publishing: { topics: [] }, userAgent: { hostname } } });
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Resident memory after garbage collection has settled. */
async function settledKb(pid) {
  const read = () => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]);
  for (let lowest = Infinity, since = 0; ; since += 1) {
    const now = read();
    if (now < lowest * 0.99) {
      lowest = now;
      since = 0;
    }
    if (since >= 5) return lowest;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}
