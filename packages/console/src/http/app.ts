import { textOf, type Logger } from '@batonmq/host';
import { paceHttpInput } from '@batonmq/launcher';
import fastify, { type FastifyInstance } from 'fastify';
import { failureOf } from '../errors';
import type { ConsoleOptions } from '../options';
import { SECURITY_HEADERS, checkHost, checkOrigin } from '../security/request-rules';
import { apiRoutes } from './api-routes';
import { assetRoutes } from './asset-routes';
import { sessionRoutes } from './session-routes';

/** For requests that need no session. Actions have their own limit. */
const MAX_BODY_BYTES = 8 << 10;
/** The URL of a live tail holds an offset for each queue: about 30 bytes. */
const SERVER = { maxHeaderSize: 128 << 10 };

export async function createApp(options: ConsoleOptions, log: Logger): Promise<FastifyInstance> {
  const settings = { bodyLimit: MAX_BODY_BYTES, requestTimeout: 30_000, forceCloseConnections: true };
  const server: object = options.https ? { https: { ...SERVER, ...options.https } } : { http: SERVER };
  const app = fastify({ ...settings, ...server });
  app.server.maxConnections = 1000;
  paceHttpInput(app.server, options.https ? 'secureConnection' : 'connection');

  app.addHook('onRequest', async (request, reply) => {
    reply.headers(SECURITY_HEADERS);
    checkHost(request.headers.host, options);
  });
  app.setErrorHandler((error, request, reply) => {
    const { status, ...failure } = failureOf(error);
    if (failure.code === 'INTERNAL') {
      log.error(
        { error: textOf(error), stack: (error as Error).stack, route: request.routeOptions.url },
        'a request failed',
      );
    }
    return reply.status(status).type('application/json').removeHeader('content-disposition').send(failure);
  });

  await app.register(assetRoutes);
  await app.register(
    async (api) => {
      api.addHook('onRequest', async (request, reply) => {
        reply.header('cache-control', 'no-store');
        checkOrigin(request.method, request.headers);
      });
      apiRoutes(api, await sessionRoutes(api, options, log), options, log);
    },
    { prefix: '/api' },
  );
  return app;
}
