import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { selfSigned } from '@batonmq/host/internals';
import { startConsole, type ConsoleOptions, type RunningConsole } from '../src';
import { actions, queries } from '../src/api';

let running: RunningConsole;
/** No cluster: every rule here must hold before one is asked. */
const start = async (options: Partial<ConsoleOptions>): Promise<void> => {
  running = await startConsole({ nameServers: '127.0.0.1:1', port: 0, ...options });
};
afterEach(() => running.stop());

const get = (path: string, headers = {}) => fetch(`${running.url}${path}`, { headers });
const post = (name: string, body: object = {}, headers = {}) =>
  fetch(`${running.url}/api/${name}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
  });
/** Never undefined, which `toEqual` ignores at the end of an array. */
const codeOf = async (response: Response): Promise<string> =>
  ((await response.json()) as { code?: string }).code ?? `status ${response.status}`;
const codesOf = async (responses: Promise<Response>[]): Promise<string[]> => [
  ...new Set(await Promise.all(responses.map((one) => one.then(codeOf)))),
];
const everyQuery = (headers = {}) =>
  [...Object.keys(queries), 'exportDeadLetters'].map((name) => get(`/api/${name}`, headers));
const everyAction = (headers = {}) => Object.keys(actions).map((name) => post(name, {}, headers));

it('with login, serves no endpoint without a session', async () => {
  await start({ login: true });
  const cookie = { cookie: 'batonmq_session=guessed' };
  expect(await codesOf([...everyQuery(), ...everyAction(), ...everyQuery(cookie)])).toEqual(['LOGIN_REQUIRED']);
});

it('limits login attempts', async () => {
  await start({ login: true });
  expect(await codesOf(Array.from({ length: 10 }, () => post('login')))).toEqual(['BAD_REQUEST']);
  expect(await codesOf([post('login')])).toEqual(['TOO_MANY_REQUESTS']);
});

it('read-only, rejects every action', async () => {
  await start({ readOnly: true });
  expect(await codesOf(everyAction())).toEqual(['READ_ONLY']);
});

it('serves no action by GET, and no endpoint to another origin', async () => {
  await start({});
  expect(await codesOf(Object.keys(actions).map((name) => get(`/api/${name}`)))).toEqual(['NOT_FOUND']);
  const foreign = { origin: 'http://attacker.example' };
  expect(await codesOf([...everyQuery(foreign), ...everyAction(foreign)])).toEqual(['FOREIGN_REQUEST']);
});

it('validates input without repeating it', async () => {
  await start({});
  expect(await codesOf([...everyAction(), get('/api/topics?input={')])).toEqual(['BAD_REQUEST']);
  const response = await post('createUser', { username: 'ann', password: 123_456, userType: 'Normal' });
  expect(await response.json()).toEqual({ code: 'BAD_REQUEST', message: 'password: expected string' });
});

it('sends the content security policy with every response, and no file outside the UI', async () => {
  await start({});
  for (const path of ['/', '/api/session', '/api/none', '/assets/..%2f..%2f..%2fpackage.json']) {
    const response = await get(path);
    expect(response.headers.get('content-security-policy')).toContain("default-src 'none'; script-src 'self';");
    expect(await response.text()).not.toContain('@batonmq/console');
  }
});

it('reads no large body without a session', async () => {
  await start({ login: true });
  for (const name of ['login', 'logout', 'none']) {
    expect(await (await post(name, { text: 'x'.repeat(10_000) })).text()).toContain('too large');
  }
});

it('reads a large message, and the live tail position of 2,048 queues', async () => {
  await start({});
  const message = { topic: 'orders', body: 'x'.repeat(1 << 20), keys: [], properties: {}, trace: false };
  const since = Object.fromEntries(Array.from({ length: 2048 }, (_, queue) => [`broker-a/${queue}`, 123_456_789]));
  const tail = `/api/tail?input=${encodeURIComponent(JSON.stringify({ topic: 'orders', since }))}`;
  expect([(await post('sendMessage', message)).status, (await get(tail)).status]).toEqual([502, 502]);
});

it('starts no export for a HEAD request', async () => {
  await start({});
  expect((await fetch(`${running.url}/api/exportDeadLetters?input={"group":"a"}`, { method: 'HEAD' })).status).toBe(
    404,
  );
});

it.each(['http', 'https'])('closes an %s connection with many unanswered requests', async (protocol) => {
  await start(protocol === 'https' ? { https: selfSigned() } : {});
  const address = { host: '127.0.0.1', port: Number(new URL(running.url).port), rejectUnauthorized: false };
  const socket = (protocol === 'https' ? connectTls(address) : connect(address)).on('error', () => {});
  const head = 'HEAD / HTTP/1.1\r\nHost: localhost\r\n';
  socket.write(`${head}\r\n`);
  expect(String(await once(socket, 'data'))).toContain('200 OK');
  let text = '';
  socket.on('data', (bytes) => {
    text += String(bytes);
  });
  socket.write(`${`${head}\r\n`.repeat(200)}${head}Connection: close\r\n\r\n`);
  await new Promise((resolve) => socket.once('close', resolve));
  expect(text.split('200 OK').length).toBeLessThan(100);
});
