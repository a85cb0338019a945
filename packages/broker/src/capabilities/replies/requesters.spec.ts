import type { Peer } from '@batonmq/remoting';
import { Requesters } from './requesters';

describe('Requesters', () => {
  it("forgets the senders of the user who has most, not another's", () => {
    const requesters = new Requesters({ producerGroups: () => new Map().entries() });
    const peer = { closed: false } as Peer;
    const sent = (address: string, username: string): void =>
      requesters.sent(address, peer, () => ({ username, isStillAllowed: () => true }));
    sent('before', 'honest');
    for (let count = 0; count < 10_000; count++) sent(`made-up-${count}`, 'hostile');
    sent('after', 'honest');
    const known = ['before', 'after', 'made-up-1', 'made-up-2'].map((address) => requesters.sender(address));
    expect(known).toEqual([peer, peer, undefined, peer]);
  });
});
