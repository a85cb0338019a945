import { existsSync } from 'node:fs';
import { readFile, readdir } from 'node:fs/promises';
import { extname, join } from 'node:path';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { ConsoleError } from '../errors';

/** Written by scripts/build-ui.mjs. The path also holds when this file runs from `src`. */
const UI_DIRECTORY = join(__dirname, '../../dist/ui');

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};

/** The compressed copies that the build writes, smallest first. */
const COPIES = [
  { encoding: 'br', suffix: '.br' },
  { encoding: 'gzip', suffix: '.gz' },
];

/**
 * Serves the prebuilt UI. Every other path outside `/api` is a view, which the UI resolves. Each file has its own
 * route, so no part of a request ever becomes part of a file name.
 */
export async function assetRoutes(
  app: FastifyInstance,
  { directory = UI_DIRECTORY }: { directory?: string },
): Promise<void> {
  const send = async (reply: FastifyReply, file: string, headers: Record<string, string>, suffix = '') => {
    const content = await readFile(join(directory, file + suffix));
    return reply
      .type(CONTENT_TYPES[extname(file)] ?? 'application/octet-stream')
      .headers(headers)
      .send(content);
  };
  const sendPage = (reply: FastifyReply, file: string) => send(reply, file, { 'cache-control': 'public, max-age=0' });

  // The API also works from a source tree in which the UI has not been built.
  const assets = existsSync(directory) ? await readdir(join(directory, 'assets')) : [];
  for (const name of assets) {
    const copies = COPIES.filter(({ suffix }) => assets.includes(name + suffix));
    app.get(`/assets/${name}`, (request, reply) => {
      const accepted = acceptedEncodings(request.headers['accept-encoding']);
      const copy = copies.find(({ encoding }) => accepted.includes(encoding));
      // File names contain a hash of their content.
      const headers: Record<string, string> = {
        'cache-control': 'public, max-age=31536000, immutable',
        vary: 'accept-encoding',
      };
      if (copy !== undefined) headers['content-encoding'] = copy.encoding;
      return send(reply, `assets/${name}`, headers, copy?.suffix);
    });
  }
  app.get('/assets/*', (_, reply) => reply.callNotFound());
  for (const page of ['help/en.html', 'help/zh-CN.html']) app.get(`/${page}`, (_, reply) => sendPage(reply, page));
  app.get('/*', (request, reply) => {
    if (request.url.startsWith('/api/')) throw new ConsoleError('NOT_FOUND', 'there is no such query');
    return sendPage(reply, 'index.html');
  });
}

function acceptedEncodings(header = ''): string[] {
  return header.split(',').flatMap((entry) => {
    const [name = '', weight = 'q=1'] = entry.split(';').map((part) => part.trim());
    return Number(weight.slice(2)) > 0 ? [name] : [];
  });
}
