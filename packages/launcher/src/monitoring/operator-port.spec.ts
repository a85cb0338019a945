import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { nodeHost, silentLog, type Timers } from '@batonmq/host';
import type { Metric } from '@batonmq/metrics';
import { OperatorPort } from './operator-port';

const SCRAPE = 'GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n';
const host = nodeHost(silentLog);
/** Timers of one second or more, with their delays. Tests fire them manually. */
const pending = new Map<() => void, number>();
const timers: Timers = Object.assign(Object.create(host.timers) as Timers, {
  after(delayMs: number, task: () => void) {
    if (delayMs < 1000) return host.timers.after(delayMs, task);
    const own = (): void => task();
    pending.set(own, delayMs);
    return () => void pending.delete(own);
  },
});
const sockets: Socket[] = [];
let port: OperatorPort;
let rows = 0;

beforeEach(async () => {
  const labels = { topic: 'x'.repeat(10_000) };
  const read = () => Array.from({ length: rows }, (_, value) => ({ value, labels }));
  const metrics: Metric[] = [{ name: 'sizes', kind: 'gauge', help: 'h', read }];
  const monitored = { metrics, labels: {}, maxSeries: 50_000, hasStarted: () => true, notReady: () => undefined };
  port = new OperatorPort({ ...host, timers }, monitored, { host: '127.0.0.1', port: 0, health: true });
  await port.start();
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await port.stop();
});

async function open(): Promise<Socket> {
  const socket = connect(port.port, '127.0.0.1').on('error', () => {});
  sockets.push(socket);
  await once(socket, 'connect');
  return socket;
}

async function status(path: string): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${port.port}${path}`);
  await response.text();
  return response.status;
}

async function until(condition: () => boolean): Promise<void> {
  const endMs = performance.now() + 20_000;
  while (!condition() && performance.now() < endMs) await new Promise(setImmediate);
  expect(condition()).toBe(true);
}

it('keeps at most 64 connections and serves probes despite idle ones', async () => {
  for (let count = 0; count < 200; count++) await open();
  expect(await status('/healthz')).toBe(200);
  expect(
    await new Promise((resolve) => port['server'].getConnections((_: unknown, count: number) => resolve(count))),
  ).toBe(64);
});

it.each([
  ['stall', 4, 5000],
  ['stall behind each other on one connection', 1, 5000],
  ['take too long in all', 4, 60_000],
])('aborts scrapes that %s and accepts the next', async (_, connections, limitMs) => {
  rows = 5000;
  for (let count = 0; count < connections; count++) (await open()).write(SCRAPE.repeat(4 / connections));
  await until(() => port['scrapes'] === 4);
  expect(await status('/metrics')).toBe(503);
  await until(() => {
    for (const [task, delayMs] of pending) if (delayMs === limitMs) task();
    return port['scrapes'] === 0;
  });
  rows = 1;
  expect(await status('/metrics')).toBe(200);
  expect(pending.size).toBe(0);
});

it('closes a connection with many unanswered requests, and does not parse the rest', async () => {
  let requests = 0;
  port['server'].on('request', () => requests++);
  const socket = (await open()).resume();
  socket.write(SCRAPE.repeat(10_000));
  await until(() => socket.closed || requests > 100);
  expect(requests).toBeLessThan(100);
});

it('lets other work run while it parses a body of small chunks', async () => {
  let chunks = 0;
  let inFirstTick = 0;
  const now = performance.now.bind(performance);
  const clock = jest.spyOn(performance, 'now').mockImplementation(() => now() + chunks);
  port['server'].prependListener('request', (request: IncomingMessage) => {
    request.on('data', () => chunks++);
    setImmediate(() => {
      inFirstTick = chunks;
    });
  });
  (await open()).write(
    `GET /healthz HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n${'1\r\nx\r\n'.repeat(2000)}`,
  );
  await until(() => inFirstTick > 0).finally(() => clock.mockRestore());
  expect(inFirstTick).toBeLessThan(500);
});

it('serves any number of consecutive requests on a connection, and closes it when it is idle', async () => {
  const socket = await open();
  for (let count = 1; count <= 20; count++) {
    if (count === 20) port['server'].keepAliveTimeout = 1;
    socket.write('HEAD /healthz HTTP/1.1\r\nHost: x\r\n\r\n');
    expect(String(await once(socket, 'data'))).toContain('200 OK');
  }
  await once(socket, 'close');
});
