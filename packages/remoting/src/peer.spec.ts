import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Connection } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { hostWithManualClock } from '../test/raw-client';
import { BufferBudget } from './buffer-budget';
import { encodeFrame } from './frame';
import { RemotingPeer } from './remoting-peer';
import { Pool } from './pool';
import { commandOf } from './relay';
import { RequestRouter } from './router';

const MIB = 1 << 20;
const PUSH = { code: 1, body: Buffer.alloc(MIB - 1024) };

/** A connection of `user` that reads nothing, after 40 pushes. */
function flooded(pushBudget: Pool, user: string) {
  let handlers: Parameters<Connection['receive']>[0] | undefined;
  const connection = {
    bufferedBytes: 0,
    write: (bytes: Buffer) => {
      connection.bufferedBytes += bytes.length;
    },
    receive: (given: typeof handlers) => {
      handlers = given;
    },
  };
  const { host } = hostWithManualClock();
  const peer = new RemotingPeer(host, connection as unknown as Connection, new RequestRouter(), () => {}, {
    pushBudget,
  });
  peer.user = user;
  peer.open();
  for (let count = 0; count < 40; count++) peer.oneway(PUSH);
  return { peer, handlers, unreadMiB: Math.round(connection.bufferedBytes / MIB) };
}

it('limits unread requests per connection and per user, until they are read or the connection closes', async () => {
  const budget = new Pool(silentLimits(), 'memory.state', 80 * MIB);
  const all = ['hostile', 'hostile', 'hostile', 'honest'].map((user) => flooded(budget, user));
  expect(all.map(({ unreadMiB }) => unreadMiB)).toEqual([32, 32, 6, 8]);
  await expect(all[0]?.peer.invoke(PUSH, 1000)).rejects.toMatchObject({ code: 'TOO_MANY_REQUESTS' });
  all[0]?.handlers?.drain?.();
  for (const { handlers } of all.slice(1)) handlers?.close(undefined);
  expect(budget.used).toBe(0);
});

it('slows down, then disconnects, the user who leaves most responses unread', () => {
  const outputBudget = new BufferBudget(silentLimits(), 'memory.output', 16 * MIB);
  const respondTo = (user: string) => {
    let handlers: Parameters<Connection['receive']>[0] | undefined;
    const connection = {
      bufferedBytes: 0,
      pause: jest.fn(),
      resume: jest.fn(),
      destroy: jest.fn(),
      write: (bytes: Buffer) => {
        connection.bufferedBytes += bytes.length;
      },
      receive: (given: typeof handlers) => {
        handlers = given;
      },
    };
    const { host } = hostWithManualClock();
    const options = { outputBudget };
    const peer = new RemotingPeer(host, connection as unknown as Connection, new RequestRouter(), () => {}, options);
    peer.user = user;
    peer.open();
    peer.respond(commandOf({ code: 1 }), { ...PUSH, code: 0 });
    return { peer, connection, handlers };
  };
  const honest = respondTo('honest');
  const hostile = Array.from({ length: 40 }, () => respondTo('hostile'));
  expect(honest.connection.destroy).not.toHaveBeenCalled();
  expect(honest.peer.busy).toBe(false);
  expect(hostile.filter(({ connection }) => connection.destroy.mock.calls.length === 0)).toHaveLength(15);
  expect(hostile.at(-1)?.connection.pause).toHaveBeenCalled();
  for (const { handlers } of [honest, ...hostile]) handlers?.drain?.();
  expect(outputBudget.used).toBe(0);
});

it('frees the unfinished frame of a closed connection, which a suspended request can keep alive', () => {
  const { peer, handlers } = flooded(new Pool(silentLimits(), 'memory.state', 0), 'hostile');
  handlers?.data(Buffer.of(0, 1, 0, 0, 0));
  expect(peer).toHaveProperty('reader.partial.length', 5);
  handlers?.close(undefined);
  expect(peer).toHaveProperty('reader.partial', undefined);
});

it('is freed if it closes while it waits for the first turn of its user', async () => {
  const tasks: (() => void)[] = [];
  const shares = { run: (_user: unknown, task: () => void) => void tasks.push(task) } as never;
  const router = new RequestRouter();
  router.identifyWith((_request, peer) => {
    peer.user = 'hostile';
  });
  const receive: Connection['receive'] = (handlers) => {
    encodeFrame({ code: 1, opaque: 1, flag: 0 }, (part) => handlers.data(part));
    handlers.close(undefined);
  };
  const connection = { receive, pause() {} } as Connection;
  const peer = new WeakRef(new RemotingPeer(hostWithManualClock().host, connection, router, () => {}, {}, shares));
  peer.deref()?.open();
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  expect([tasks.length, peer.deref() === undefined]).toEqual([1, true]);
});
