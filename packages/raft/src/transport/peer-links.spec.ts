import { VirtualTime } from '@batonmq/simulator';
import { settle } from '../../test/settle';
import { append, entry, heartbeat, member, snapshotChunk } from '../../test/samples';
import type { PeerLink } from './peer-link';
import { PeerLinks } from './peer-links';
import type { Peer } from './transport';

const N2 = member('n2');
const MOVED = { id: 'n2', address: 'elsewhere:1' };

class FakeChannel {
  ready = true;
  closed = false;
  readonly send = jest.fn();

  constructor(readonly peer: Peer) {}

  close(): void {
    this.closed = true;
  }
}

function fixture() {
  const time = new VirtualTime();
  const { host } = time;
  const channels: FakeChannel[] = [];
  const connect = jest.fn(async (peer: Peer) => {
    const channel = new FakeChannel(peer);
    channels.push(channel);
    return channel;
  });
  const dropped = jest.fn();
  const links = new PeerLinks(host, connect, dropped);

  async function connectedPeers(): Promise<Peer[]> {
    await settle();
    return channels.filter(({ closed }) => !closed).map(({ peer }) => peer);
  }
  return { time, links, channels, connect, dropped, connectedPeers };
}

async function linkedToN2() {
  const made = fixture();
  made.links.set([N2], 0);
  await settle();
  return { ...made, link: made.links.get('n2') as PeerLink, channel: made.channels[0] as FakeChannel };
}

describe('the links', () => {
  it('keep the one connection of a peer that stays', async () => {
    const { links, link, connect } = await linkedToN2();

    links.set([N2], 1);
    links.admit(MOVED, 2);
    link.connectNow();
    link.send(heartbeat());

    expect(connect).toHaveBeenCalledTimes(1);
  });

  it('follow a peer to its new address', async () => {
    const { links, connectedPeers } = await linkedToN2();

    links.set([MOVED], 0);

    expect(await connectedPeers()).toEqual([MOVED]);
  });

  it('disconnect and forget a removed peer', async () => {
    const { links, connectedPeers } = await linkedToN2();

    links.set([], 0);

    expect(await connectedPeers()).toEqual([]);
    expect(links.get('n2')).toBeUndefined();
  });

  it('keep an unknown peer until the configuration that it names is committed', async () => {
    const { links, connectedPeers } = fixture();
    const peersIndex = 7;
    links.admit(N2, peersIndex);

    links.set([], peersIndex - 1);
    expect(await connectedPeers()).toEqual([N2]);

    links.set([], peersIndex);
    expect(await connectedPeers()).toEqual([]);
  });

  it('prefer the configured address to the one by which a peer was admitted', async () => {
    const { links, connectedPeers } = fixture();
    links.admit(MOVED, 7);

    links.set([N2], 0);

    expect(await connectedPeers()).toEqual([N2]);
  });

  it('skip a peer with an invalid address', async () => {
    const { links, connectedPeers } = fixture();

    links.set([{ id: 'n3', address: '' }, N2], 0);

    expect(await connectedPeers()).toEqual([N2]);
  });
});

describe('a link', () => {
  it('opens one connection at a time', async () => {
    const { links, connectedPeers } = fixture();
    links.set([N2], 0);

    links.get('n2')?.send(heartbeat());
    links.get('n2')?.connectNow();

    expect(await connectedPeers()).toEqual([N2]);
  });

  it('ignores the loss of a connection that it does not use', async () => {
    const { link, channel } = await linkedToN2();

    link.lost(new FakeChannel(N2), 'reset');
    link.send(heartbeat());

    expect(channel.send).toHaveBeenCalled();
  });

  it('gives up a connection that closed during the handshake', async () => {
    const { links, channels, dropped } = fixture();
    links.set([N2], 0);

    channels[0]?.close();
    await settle();

    expect(dropped).toHaveBeenCalledWith('n2');
  });

  it('lets no message overtake a queued one', async () => {
    const { link, channel } = await linkedToN2();
    channel.ready = false;
    link.send(heartbeat({ round: 1 }));

    channel.ready = true;
    link.send(heartbeat({ round: 2 }));
    link.flush();

    expect(channel.send.mock.calls.flat(2)).toMatchObject([{ round: 1 }, { round: 2 }]);
  });
});

describe('the queue of a link', () => {
  const data = Buffer.alloc(1 << 20);
  const LIMIT_MIB = 32;

  it.each([
    ['chunks', snapshotChunk({ data })],
    ['entries', append({ entries: [{ ...entry(2), data }] })],
  ])('holds 32 MiB of %s, and has room again when it has drained', async (_, message) => {
    const { link, channel, dropped } = await linkedToN2();

    for (let round = 0; round < 2; round++) {
      channel.ready = false;
      for (let count = 0; count <= LIMIT_MIB; count++) link.send(message);
      channel.ready = true;
      link.flush();
    }

    expect(dropped).toHaveBeenCalledTimes(2);
    expect(channel.send).toHaveBeenCalledTimes(2 * LIMIT_MIB);
  });

  it('is emptied when the connection is lost', async () => {
    const { time, link, channel, channels } = await linkedToN2();
    channel.ready = false;
    for (let count = 0; count < LIMIT_MIB; count++) link.send(snapshotChunk({ data }));

    link.lost(channel, 'reset');
    link.connectNow();
    link.send(heartbeat());
    await settle();

    expect(channels[1]?.send).toHaveBeenCalledTimes(1);
    expect(time.pendingTimers()).toBe(0);
  });
});

describe('stop', () => {
  it('closes open and opening connections, and opens no more', async () => {
    const { links, link, connect, connectedPeers } = await linkedToN2();
    links.set([N2, member('n3')], 0);

    links.stop();
    link.send(heartbeat());

    expect(await connectedPeers()).toEqual([]);
    expect(connect).toHaveBeenCalledTimes(2);
    expect(links.get('n2')).toBeUndefined();
  });

  it('cancels a backoff', async () => {
    const { time, links, link, channel } = await linkedToN2();
    link.lost(channel, 'reset');

    links.stop();

    expect(time.pendingTimers()).toBe(0);
  });

  it('starts no backoff for an attempt that fails afterwards', async () => {
    const { time, links, connect } = fixture();
    connect.mockRejectedValue(new Error('refused'));
    links.set([N2], 0);
    await settle();
    links.get('n2')?.send(heartbeat());

    links.stop();
    await settle();

    expect(connect).toHaveBeenCalledTimes(2);
    expect(time.pendingTimers()).toBe(0);
  });
});
