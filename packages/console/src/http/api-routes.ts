import { Readable } from 'node:stream';
import { textOf, type Logger } from '@batonmq/host';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { actions, queries } from '../api';
import { exportDeadLetters } from '../api/dead-letters';
import { ConsoleError, failureOf } from '../errors';
import type { ConsoleOptions } from '../options';
import { refusal } from '../refusals';
import { isRejection } from '../security/standing';
import type { Workspace } from '../workspace/workspace';
import type { Authenticate } from './session-routes';

/** Input fields that say what an action changed. Passwords and message bodies are never logged. */
const LOGGED_FIELDS = ['name', 'topic', 'group', 'brokerName', 'brokerId', 'username', 'resource', 'to'];
/** Leaves room for a message of 4 MiB, the brokers' default limit. */
const MAX_ACTION_BYTES = 5 << 20;

/** Serves queries as `GET <name>?input=<JSON>` and actions as `POST <name>` with a JSON body. */
export function apiRoutes(
  api: FastifyInstance,
  authenticate: Authenticate,
  { readOnly }: ConsoleOptions,
  log: Logger,
): void {
  /** A denial may mean that the credentials have been revoked. The user then needs the login form, not the denial. */
  const unlessRevoked =
    (request: FastifyRequest, { standing }: Workspace) =>
    async (error: unknown): Promise<never> => {
      if (isRejection(error)) await standing.check().then(() => authenticate(request));
      throw error;
    };

  for (const [name, query] of Object.entries(queries)) {
    api.get(`/${name}`, async (request, reply) => {
      const closed = new AbortController();
      reply.raw.once('close', () => closed.abort(new ConsoleError('BAD_REQUEST', 'the request was cancelled')));
      const { value: workspace } = await authenticate(request);
      return query.run(workspace, inputOf(request), closed.signal).catch(unlessRevoked(request, workspace));
    });
  }

  // For HEAD, Fastify would read the whole queue and discard it, even after the client has left.
  api.get('/exportDeadLetters', { exposeHeadRoute: false }, async (request, reply) => {
    const { value: workspace } = await authenticate(request);
    const { fileName, lines } = await exportDeadLetters.run(workspace, inputOf(request));
    reply.type('application/x-ndjson').header('content-disposition', `attachment; filename="${fileName}"`);
    return reply.send(Readable.from(lines, { objectMode: false }));
  });

  // Before the body is read.
  const onRequest = async (request: FastifyRequest): Promise<void> => {
    await authenticate(request);
    if (readOnly) throw refusal('read-only', {});
  };
  for (const [name, action] of Object.entries(actions)) {
    api.post(`/${name}`, { onRequest, bodyLimit: MAX_ACTION_BYTES }, async (request) => {
      const { user, value: workspace } = await authenticate(request);
      const subject = Object.entries(request.body ?? {}).filter(([key]) => LOGGED_FIELDS.includes(key));
      const input = subject.map(([key, value]) => `${key}=${JSON.stringify(value).slice(0, 256)}`).join(' ');
      const fields = { action: name, user, from: request.ip, input };
      try {
        const result = await action.run(workspace, request.body).catch(unlessRevoked(request, workspace));
        log.info({ audit: 'changed', ...fields }, 'action succeeded');
        return result ?? {};
      } catch (error) {
        // An action that fails in the cluster may have changed some brokers, so it needs an audit record too. The line
        // of a rejected action stays rate-limited, because a user without permissions could fill the disk with it.
        const audit = failureOf(error).status >= 500 ? { audit: 'failed' } : {};
        log.warn({ ...audit, ...fields, error: textOf(error) }, 'action failed');
        throw error;
      } finally {
        workspace.invalidate();
      }
    });
  }
}

function inputOf(request: FastifyRequest): unknown {
  const { input = '{}' } = request.query as { input?: string };
  try {
    return JSON.parse(input);
  } catch {
    throw new ConsoleError('BAD_REQUEST', 'the parameter "input" is not JSON');
  }
}
