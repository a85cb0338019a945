import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pinoLog } from '@batonmq/launcher';
import Fastify from 'fastify';
import { ConsoleError } from '../src/errors';
import { apiRoutes } from '../src/http/api-routes';
import type { Workspace } from '../src/workspace/workspace';

const NAMES = Array.from({ length: 20 }, (_, index) => `user-${index}`);

/** Deletes twenty users while no time passes, and returns what the logger of `mqconsole` has written. */
async function logOfDeletions(deleteUser: () => Promise<void>): Promise<object[]> {
  const directory = mkdtempSync(join(tmpdir(), 'audit-log-'));
  const file = join(directory, 'console.log');
  const descriptor = openSync(file, 'a');
  const brokers = [{ cluster: 'main', brokerName: 'a', address: 'a', brokerId: 0 }];
  const workspace = {
    admin: {
      brokers: { find: async () => brokers },
      access: { deleteUser, oncePerTable: async (_: unknown, apply: unknown) => apply },
    },
    topology: { get: async () => ({ groups: brokers }) },
    invalidate() {},
  } as unknown as Workspace;
  const api = Fastify();
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
  try {
    const log = pinoLog('mqconsole', false, descriptor);
    apiRoutes(api, async () => ({ user: 'root', value: workspace }), { nameServers: 'names:1' }, log);
    for (const username of NAMES) await api.inject().post('/deleteUser').body({ username });
    const lines = readFileSync(file, 'utf8').trim().split('\n');
    return lines.map((line) => JSON.parse(line));
  } finally {
    jest.useRealTimers();
    await api.close();
    closeSync(descriptor);
    rmSync(directory, { recursive: true });
  }
}

it('logs every change, however quickly the changes follow each other', async () => {
  expect(await logOfDeletions(async () => {})).toMatchObject(
    NAMES.map((name) => ({ msg: 'action succeeded', action: 'deleteUser', user: 'root', input: `username="${name}"` })),
  );
});

it('logs every change that fails in the cluster, because some brokers may have applied it', async () => {
  const lines = await logOfDeletions(() => Promise.reject(new ConsoleError('CLUSTER_ERROR', 'changed only a')));
  expect(lines).toMatchObject(NAMES.map((name) => ({ msg: 'action failed', input: `username="${name}"` })));
});

it('limits the lines of rejected actions, which a user without permissions can cause', async () => {
  const lines = await logOfDeletions(() => Promise.reject(new ConsoleError('DENIED', 'no permission')));
  expect(lines).toMatchObject(Array(5).fill({ msg: 'action failed', error: expect.stringContaining('no permission') }));
});
