// Accepts prompts, and streams each conversation to its browser as server-sent events. It stores nothing.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { LiteConsumer, Producer } from '@batonmq/client';

const FILES = { '/': ['index.html', 'text/html'], '/conversation.mjs': ['conversation.mjs', 'text/javascript'] };
const MAX_PROMPT_BYTES = 16_384;

/** @param controls further POST routes, by path */
export async function startGateway({ nameServers, port, controls }) {
  const producer = new Producer({ nameServers });
  /** The open response of each conversation. */
  const streams = new Map();
  const replies = new LiteConsumer({ nameServers, group: 'gateway', topic: 'replies' }, ({ liteTopic, body }) => {
    const stream = streams.get(liteTopic);
    // Every stream starts at the first event, so a browser that is too slow can simply reconnect.
    if (stream?.write(`data: ${body}\n\n`) === false && stream.writableLength > 1 << 20) stream.destroy();
  });
  const replace = (id) => {
    streams.get(id)?.end('event: replaced\ndata:\n\n');
    streams.delete(id);
  };
  // The group is exclusive: the conversation was opened at another gateway.
  replies.on('evicted', ({ liteTopic }) => replace(liteTopic));
  await replies.start();

  /** The last pending subscription change of each conversation. */
  const changes = new Map();
  function inOrder(id, change) {
    const done = (changes.get(id) ?? Promise.resolve()).then(change);
    const settled = done.catch(() => {}).then(() => changes.get(id) === settled && changes.delete(id));
    changes.set(id, settled);
    return done;
  }

  async function stream(id, response) {
    replace(id);
    // Otherwise an event that is on its way to the previous stream could reach this one before earlier events.
    await replies.unsubscribe(id);
    if (response.destroyed) return;
    streams.set(id, response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' }));
    response.write('retry: 500\n\n');
    response.on('close', () => {
      if (streams.get(id) !== response) return;
      streams.delete(id);
      inOrder(id, () => streams.has(id) || replies.unsubscribe(id)).catch(console.error);
    });
    await replies.subscribe(id, { from: 'first' });
  }

  async function prompt(id, request, response) {
    if (!(Number(request.headers['content-length']) <= MAX_PROMPT_BYTES)) return response.writeHead(413).end();
    const value = { turn: randomUUID(), prompt: String(Buffer.concat(await request.toArray())) };
    await producer.send({ topic: 'prompts', liteTopic: id, value });
    response.writeHead(204).end();
  }

  async function route(request, response) {
    const { pathname } = new URL(request.url, 'http://localhost');
    const [, id] = /^\/conversations\/([\w-]{1,64})$/.exec(pathname) ?? [];
    if (request.headers['sec-fetch-site'] === 'cross-site' && pathname !== '/') return response.writeHead(403).end();
    if (id !== undefined && request.method === 'POST') return prompt(id, request, response);
    if (id !== undefined) return inOrder(id, () => stream(id, response));
    if (request.method === 'POST' && pathname in controls) return response.end(await controls[pathname]());
    if (!(pathname in FILES)) return response.writeHead(404).end();
    const [name, type] = FILES[pathname];
    const content = await readFile(new URL(name, import.meta.url));
    response.writeHead(200, { 'content-type': `${type}; charset=utf-8` }).end(content);
  }

  const server = createServer((request, response) =>
    route(request, response).catch((error) =>
      response.headersSent ? response.destroy() : response.writeHead(503).end(error.message),
    ),
  );
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    async stop() {
      streams.clear();
      server.close().closeAllConnections();
      await Promise.all([replies.stop(), producer.stop()]);
    },
  };
}
