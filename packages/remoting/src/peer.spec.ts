import type { Connection } from '@batonmq/host';
import { hostWithManualClock } from '../test/raw-client';
import { MemoryBudget } from './memory-budget';
import { RemotingPeer } from './peer';
import { RequestRouter } from './router';

const MIB = 1 << 20;
const PUSH = { code: 1, body: Buffer.alloc(MIB - 1024) };

/** A connection of `user` that reads nothing, after 40 pushes. */
function flooded(pushBudget: MemoryBudget, user: string) {
  let handlers: Parameters<Connection['receive']>[0] | undefined;
  const connection = {
    bufferedBytes: 0,
    write: (bytes: Buffer) => void (connection.bufferedBytes += bytes.length),
    receive: (given: typeof handlers) => void (handlers = given),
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
  const budget = new MemoryBudget(80 * MIB);
  const all = ['hostile', 'hostile', 'hostile', 'honest'].map((user) => flooded(budget, user));
  expect(all.map(({ unreadMiB }) => unreadMiB)).toEqual([32, 8, 0, 20]);
  await expect(all[0]?.peer.invoke(PUSH, 1000)).rejects.toMatchObject({ code: 'TOO_MANY_REQUESTS' });
  all[0]?.handlers?.drain?.();
  for (const { handlers } of all.slice(1)) handlers?.close(undefined);
  expect(budget.usedBytes).toBe(0);
});
