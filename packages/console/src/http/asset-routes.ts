import { join } from 'node:path';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance } from 'fastify';
import { ConsoleError } from '../errors';

/** Written by scripts/build-ui.mjs. The path also holds when this file runs from `src`. */
const UI_DIRECTORY = join(__dirname, '../../dist/ui');

/** Serves the prebuilt UI. Every other path outside `/api` is a view, which the UI resolves. */
export async function assetRoutes(app: FastifyInstance): Promise<void> {
  await app.register(fastifyStatic, {
    root: join(UI_DIRECTORY, 'assets'),
    prefix: '/assets/',
    preCompressed: true,
    index: false,
    // File names contain a hash of their content.
    immutable: true,
    maxAge: '1y',
  });
  for (const page of ['help/en.html', 'help/zh-CN.html']) {
    app.get(`/${page}`, (_, reply) => reply.sendFile(page, UI_DIRECTORY, { immutable: false, maxAge: 0 }));
  }
  app.get('/*', (request, reply) => {
    if (request.url.startsWith('/api/')) throw new ConsoleError('NOT_FOUND', 'there is no such query');
    return reply.sendFile('index.html', UI_DIRECTORY, { immutable: false, maxAge: 0 });
  });
}
