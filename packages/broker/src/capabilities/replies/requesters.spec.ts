import { silentLimits } from '@batonmq/host/internals';
import type { Peer } from '@batonmq/remoting';
import { Pool } from '@batonmq/remoting/internals';
import { ClientRegistry } from '../../core/clients/client-registry';
import { Requesters } from './requesters';

describe('Requesters', () => {
  it("forgets the senders of the user who has most, not another's", () => {
    const requesters = new Requesters({ firstProducer: () => undefined });
    const peer = { closed: false } as Peer;
    const sent = (address: string, username: string): void =>
      requesters.sent(address, peer, () => ({ username, isStillAllowed: () => true }));
    sent('before', 'honest');
    for (let count = 0; count < 10_000; count++) sent(`made-up-${count}`, 'hostile');
    sent('after', 'honest');
    const known = ['before', 'after', 'made-up-1', 'made-up-2'].map((address) => requesters.sender(address));
    expect(known).toEqual([peer, peer, undefined, peer]);
  });

  it("finds a user's first connection without visiting the groups of another who claims the id", () => {
    let nowMs = 0;
    let visits = 0;
    const clients = new ClientRegistry({ monotonicMs: () => nowMs++, wallMs: () => 0 }, () => {});
    const payer = new Pool(silentLimits(), 'memory.state', Infinity).payer(undefined);
    const beat = (id: number, username: string, groupName: string, clientID = 'c'): void => {
      const peer = Object.defineProperty({ id }, 'closed', { get: () => ++visits < 0 });
      const data = { clientID, producerDataSet: [{ groupName }], consumerDataSet: [] };
      clients.heartbeat(data as never, { peer, payer, principal: { username } } as never, () => true);
    };
    const find = (address: string) => new Requesters(clients).registered(address)?.id;
    for (let group = 0; group < 1000; group++) beat(1, 'hostile', `g${group}`);
    for (const id of [2, 3, 2]) beat(id, 'honest', 'g');
    expect([find('c#user=honest'), find('c'), visits]).toEqual([2, 1, 3]);
    beat(2, 'honest', 'g', 'renamed');
    expect([find('c#user=honest'), find('renamed')]).toEqual([3, 2]);
    clients.connectionClosed({ id: 3 } as Peer);
    expect(find('c#user=honest')).toBeUndefined();
  });
});
