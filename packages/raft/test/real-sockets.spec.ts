import { freePorts, type Connection } from '@batonmq/host';
import { RSocketTransport, type Message } from '../src/index';
import { looksLikeRSocket } from '../src/transport/looks-like-rsocket';
import { LONG_TIMEOUTS, eventually, host } from './real-time';
import { heartbeat } from './samples';

const LOCAL = '127.0.0.1';

/** Jest takes a minute to compare megabytes one by one. */
function brief(letter: [string, Message]): string {
  return JSON.stringify(letter, (_, value: unknown) => {
    const bytes = value as { type?: string; data?: number[] } | undefined;
    return bytes?.type === 'Buffer'
      ? `${bytes.data?.length} B, crc ${host.checksums.crc32(Buffer.from(bytes.data ?? []))}`
      : value;
  });
}

const stops: (() => Promise<void>)[] = [];
afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));

/** Passes a connection to the transport once its first bytes show RSocket, as a controller does. */
function inspect(connection: Connection, transport: RSocketTransport, verdicts: string[]): void {
  let first = Buffer.alloc(0);
  connection.receive({
    data: (bytes) => {
      first = Buffer.concat([first, bytes]);
      const verdict = looksLikeRSocket(first);
      if (verdict === 'need-more') return;
      verdicts.push(verdict);
      connection.unread(first);
      transport.accept(connection);
    },
    close: () => {},
  });
}

/** Starts a on a port of its own, and b on a shared port. */
async function startPair() {
  const [portOfA = 0, portOfB = 0] = await freePorts(2);
  const peers = [
    { id: 'a', address: `${LOCAL}:${portOfA}` },
    { id: 'b', address: `${LOCAL}:${portOfB}` },
  ];
  const start = async (id: string, transport: RSocketTransport) => {
    const got: [string, Message][] = [];
    stops.push(() => transport.stop());
    await transport.start(
      { group: 'g', id, peers },
      { message: (...letter) => void got.push(letter), unreachable() {} },
    );
    return { transport, got };
  };

  const b = await start('b', new RSocketTransport(host, LONG_TIMEOUTS));
  const verdicts: string[] = [];
  const listener = await host.network.listen({ host: LOCAL, port: portOfB }, (connection) =>
    inspect(connection, b.transport, verdicts),
  );
  stops.push(() => listener.close());
  const a = await start('a', new RSocketTransport(host, { ...LONG_TIMEOUTS, listen: { host: LOCAL, port: portOfA } }));
  return { a, b, verdicts };
}

it('carries every kind of message, whole and in order', async () => {
  const { a, b } = await startPair();
  const entry = (index: number, bytes: number) => ({
    index,
    term: 3,
    kind: 'data' as const,
    data: Buffer.alloc(bytes, index),
  });
  const messages: Message[] = [
    { kind: 'vote', term: 3, pre: true, lastIndex: 5, lastTerm: 2, transfer: false },
    { kind: 'vote-response', term: 3, pre: false, granted: true },
    {
      kind: 'append',
      term: 3,
      prevIndex: 5,
      prevTerm: 2,
      entries: [entry(6, 0), entry(7, 3 << 20), { ...entry(8, 0), kind: 'noop' }],
      commitIndex: 4,
    },
    { kind: 'append-response', term: 3, accepted: false, index: 5, hintIndex: 4, hintTerm: 1 },
    { kind: 'heartbeat', term: 2 ** 40, commitIndex: 2 ** 33 + 1, round: 9 },
    { kind: 'heartbeat-response', term: 3, round: 9 },
    { kind: 'snapshot', term: 3, index: 5, snapshotTerm: 2, offset: 7, totalBytes: 100, data: Buffer.from('xyz') },
    { kind: 'snapshot-response', term: 3, index: 5, offset: 10, installed: true },
    { kind: 'timeout-now', term: 3 },
  ];

  for (const message of messages) a.transport.send('b', message);

  await eventually('all arrive', () => b.got.length === messages.length);
  expect(b.got.map(brief)).toEqual(messages.map((message) => brief(['a', message])));
});

it('accepts connections whose first bytes were inspected', async () => {
  const { a, b, verdicts } = await startPair();

  for (let round = 1; round <= 500; round++) a.transport.send('b', heartbeat({ round }));
  await eventually('all arrive', () => b.got.length === 500);

  // Two connections reach b: the link of a, and the query with which a verifies the link of b. Nothing orders that
  // query and the messages above, so count only after a message of b has shown that the query is over.
  b.transport.send('a', heartbeat());
  await eventually('the link of b works', () => a.got.length === 1);
  expect(verdicts).toEqual(['rsocket', 'rsocket']);
});
