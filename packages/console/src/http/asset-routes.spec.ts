import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fastify from 'fastify';
import { assetRoutes } from './asset-routes';

const directory = mkdtempSync(join(tmpdir(), 'console-assets-'));
const app = fastify();

beforeAll(async () => {
  mkdirSync(join(directory, 'assets'));
  for (const file of ['index.html', 'private.txt', 'assets/a.js', 'assets/a.js.br', 'assets/a.js.gz']) {
    writeFileSync(join(directory, file), file);
  }
  await app.register(assetRoutes, { directory });
});
afterAll(async () => {
  await app.close();
  rmSync(directory, { recursive: true });
});

it.each([
  ['gzip, deflate, br', 'br', 'assets/a.js.br'],
  ['gzip;q=0.5, br;q=0', 'gzip', 'assets/a.js.gz'],
  ['identity', undefined, 'assets/a.js'],
])('serves the smallest copy for "%s"', async (accepted, encoding, file) => {
  const { body, headers } = await app.inject({ url: '/assets/a.js', headers: { 'accept-encoding': accepted } });
  expect([body, headers['content-encoding'], headers['content-type']]).toEqual([
    file,
    encoding,
    'text/javascript; charset=utf-8',
  ]);
});

it('serves no other file', async () => {
  expect((await app.inject('/assets/..%2fprivate.txt')).statusCode).toBe(404);
  expect((await app.inject('/private.txt')).body).toBe('index.html');
});
