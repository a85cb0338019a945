import { HostError, type Connection, type ConnectionHandlers, type Listener } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import {
  eventually,
  hostTest,
  isTrue,
  pattern,
  rejects,
  same,
  type HostUnderTest,
  type It,
  type MakeHost,
} from './suite';

/** Records the events at one end of a connection. */
class RecordingHandlers implements ConnectionHandlers {
  private readonly chunks: Buffer[] = [];
  readonly closes: (string | undefined)[] = [];
  drains = 0;
  bytes = 0;
  constructor(private readonly hear: (bytes: Buffer) => void = () => {}) {}
  data(bytes: Buffer): void {
    if (this.closes.length > 0) throw new Error('data after close');
    this.chunks.push(Buffer.from(bytes));
    this.bytes += bytes.length;
    this.hear(bytes);
  }
  close(reason: Error | undefined): void {
    this.closes.push(reason?.message);
  }
  drain(): void {
    this.drains++;
  }
  get all(): Buffer {
    return Buffer.concat(this.chunks);
  }
}

interface Pair {
  /** The end that connected, on the peer. */
  readonly client: Connection;
  /** The end that was accepted, on the host. */
  readonly server: Connection;
  readonly listener: Listener;
}

async function connectPair({ host, peer, address }: HostUnderTest, more?: { readBufferBytes: number }): Promise<Pair> {
  const accepted = Promise.withResolvers<Connection>();
  const listener = await host.network.listen({ host: '0.0.0.0', port: 0 }, accepted.resolve);
  const client = await peer.network.connect({ host: address, port: listener.port, timeoutMs: 5000, ...more });
  return { client, server: await accepted.promise, listener };
}

const MIB = 2 ** 20;

/** Defines the conformance tests for Network, Listener and Connection. */
export function networkConformance(it: It, makeHost: MakeHost): void {
  connectingConformance(it, makeHost);
  bytesConformance(it, makeHost);
  handlerSwapConformance(it, makeHost);
  closingConformance(it, makeHost);
}

function connectingConformance(it: It, makeHost: MakeHost): void {
  const test = hostTest.bind(undefined, it, makeHost);

  test('both ends agree on their addresses', async (under) => {
    const { client, server, listener } = await connectPair(under);
    same(client.local, server.remote, 'address of the near end');
    same(client.remote, server.local, 'address of the far end');
    same(client.remote, `${under.address}:${listener.port}`, 'what was connected to');
    same([client.closed, server.closed], [false, false], 'closed');
    client.destroy();
    await listener.close();
  });

  test('connecting fails if the port has no listener', async ({ host, peer, address }) => {
    const listener = await host.network.listen({ host: '0.0.0.0', port: 0 }, () => {});
    await listener.close();
    const connecting = peer.network.connect({ host: address, port: listener.port, timeoutMs: 5000 });
    await rejects('CONNECT_FAILED', 'connect', connecting);
  });

  test('a port has one listener; closing it frees the port and keeps its connections', async (under) => {
    const { host } = under;
    const { client, server, listener } = await connectPair(under);
    await rejects(
      'ADDRESS_IN_USE',
      'the second listen',
      host.network.listen({ host: '0.0.0.0', port: listener.port }, () => {}),
    );
    await listener.close();
    await listener.close();
    const next = await host.network.listen({ host: '0.0.0.0', port: listener.port }, () => {});
    const recorder = new RecordingHandlers();
    server.receive(recorder);
    client.write(Buffer.from('still there'));
    await eventually(host, () => recorder.bytes === 11, 'the bytes on the old connection');
    client.destroy();
    await next.close();
  });

  test('an accept callback that throws closes only its connection', async ({ host, peer, address }) => {
    let accepted = 0;
    const recorder = new RecordingHandlers();
    const listener = await host.network.listen({ host: '0.0.0.0', port: 0 }, (connection) => {
      if (++accepted === 1) throw new Error('injected by the test');
      connection.receive(recorder);
    });
    const target = { host: address, port: listener.port, timeoutMs: 5000 };
    const first = await peer.network.connect(target);
    const firstRecorder = new RecordingHandlers();
    first.receive(firstRecorder);
    await eventually(peer, () => firstRecorder.closes.length === 1, 'the end of the first connection');
    const second = await peer.network.connect(target);
    second.receive(new RecordingHandlers());
    second.write(Buffer.from('x'));
    await eventually(host, () => recorder.bytes === 1, 'the bytes of the second connection');
    second.destroy();
    await listener.close();
  });
}

function bytesConformance(it: It, makeHost: MakeHost): void {
  const test = hostTest.bind(undefined, it, makeHost);

  test('bytes arrive in order, both ways at once, in whatever pieces', async (under) => {
    const { client, server, listener } = await connectPair(under);
    const recorder = new RecordingHandlers((bytes) => server.write(Buffer.from(bytes)));
    const echo = new RecordingHandlers();
    server.receive(recorder);
    client.receive(echo);
    const bytes = pattern(MIB);
    for (let at = 0; at < MIB;) {
      const length = 1 + Math.floor(under.host.random.next() * 30_000);
      client.write(bytes.subarray(at, at + length));
      at += length;
      if (under.host.random.next() < 0.3) await sleep(under.peer.timers, 1);
    }
    await eventually(under.peer, () => echo.bytes >= MIB, 'the echo');
    isTrue(recorder.all.equals(bytes), 'the far end got what was sent');
    isTrue(echo.all.equals(bytes), 'the near end got it back');
    client.end();
    await eventually(under.peer, () => echo.closes.length + recorder.closes.length === 2, 'the end');
    same([...echo.closes, ...recorder.closes], [undefined, undefined], 'reasons');
    await listener.close();
  });

  test('with a read buffer, all bytes arrive before close, and none before receive or while paused', async (under) => {
    const { client, server, listener } = await connectPair(under, { readBufferBytes: 10_000 });
    const bytes = pattern(300_000);
    server.write(bytes);
    server.end();
    await sleep(under.peer.timers, 10);
    let isPaused = false;
    const recorder = new RecordingHandlers(() => {
      isTrue(!isPaused, 'no delivery while paused');
      if (under.host.random.next() < 0.5) return;
      isPaused = true;
      client.pause();
      under.peer.timers.after(1, () => {
        isPaused = false;
        client.resume();
      });
    });
    client.receive(recorder);
    await eventually(under.peer, () => recorder.closes.length > 0, 'the end');
    same(recorder.closes, [undefined], 'reasons');
    isTrue(recorder.all.equals(bytes), 'the near end got what was sent');
    await listener.close();
  });

  test('a buffer may be overwritten once it is taken', async (under) => {
    const { client, server, listener } = await connectPair(under);
    const bytes = pattern(4 * MIB);
    let taken = 0;
    for (let at = 0; at < bytes.length; at += MIB) {
      const part = Buffer.from(bytes.subarray(at, at + MIB));
      client.write(part, () => {
        part.fill(0);
        taken++;
      });
    }
    const recorder = new RecordingHandlers();
    server.receive(recorder);
    await eventually(under.host, () => recorder.bytes === bytes.length && taken === 4, 'all bytes');
    isTrue(recorder.all.equals(bytes), 'the far end got what was sent');
    client.destroy();
    await listener.close();
  });

  test('nothing is read before receive, nothing is lost', async (under) => {
    const { client, server, listener } = await connectPair(under);
    client.write(Buffer.from('early'));
    await sleep(under.host.timers, 30);
    const recorder = new RecordingHandlers();
    server.receive(recorder);
    same(recorder.bytes, 0, 'bytes delivered within the call of receive');
    await eventually(under.host, () => recorder.bytes === 5, 'the early bytes');
    client.destroy();
    await listener.close();
  });

  test('bufferedBytes includes the writes of this tick; drain fires when it reaches 0', async (under) => {
    const { client, server, listener } = await connectPair(under);
    const recorder = new RecordingHandlers();
    const own = new RecordingHandlers();
    client.receive(own);
    server.receive(recorder);
    server.write(Buffer.from('hi'));
    await eventually(under.peer, () => own.bytes === 2, 'bytes from the other end');
    same(own.drains, 0, 'drains before any write');
    client.write(Buffer.from('abc'));
    client.write(Buffer.from('de'));
    same(client.bufferedBytes, 5, 'buffered');
    same(own.drains, 0, 'drains within the call');
    await eventually(under.peer, () => own.drains === 1, 'drain');
    same(client.bufferedBytes, 0, 'buffered after drain');
    await eventually(under.host, () => recorder.bytes === 5, 'the bytes');
    await sleep(under.peer.timers, 10);
    same(own.drains, 1, 'drains');
    client.destroy();
    await listener.close();
  });

  test('a paused receiver applies backpressure and gets all data after resume', async (under) => {
    const { client, server, listener } = await connectPair(under);
    const recorder = new RecordingHandlers(() => server.pause());
    const own = new RecordingHandlers();
    server.receive(recorder);
    client.receive(own);

    const bytes = pattern(MIB);
    for (let round = 0; round < 32; round++) client.write(bytes);
    await eventually(under.host, () => recorder.bytes > 0, 'the first bytes');
    const first = recorder.bytes;
    await sleep(under.host.timers, 50);
    same(recorder.bytes, first, 'bytes delivered while paused');
    isTrue(client.bufferedBytes > MIB, 'the sender sees that its bytes are not taken');
    same(own.drains, 0, 'drains');

    let total = 0;
    server.receive({
      data: (part) => {
        total += part.length;
      },
      close: () => {},
    });
    await sleep(under.host.timers, 20);
    same(total, 0, 'bytes delivered to a new receiver while paused');

    server.resume();
    await eventually(under.host, () => first + total === 32 * MIB, 'everything');
    await eventually(under.peer, () => own.drains === 1, 'drain');
    same(client.bufferedBytes, 0, 'buffered at the end');

    client.destroy();
    await listener.close();
  });

  test('pausing within a delivery stops the next one', async (under) => {
    const { client, server, listener } = await connectPair(under);
    client.write(pattern(200_000));
    await sleep(under.host.timers, 30);
    let resumes = 0;
    const recorder: RecordingHandlers = new RecordingHandlers(() => {
      server.pause();
      if (++resumes <= 100) under.host.timers.after(0, () => server.resume());
    });
    server.receive(recorder);
    await eventually(under.host, () => recorder.bytes === 200_000, 'all bytes');
    isTrue(recorder.all.equals(pattern(200_000)), 'in order');
    client.destroy();
    await listener.close();
  });
}

function handlerSwapConformance(it: It, makeHost: MakeHost): void {
  const test = hostTest.bind(undefined, it, makeHost);

  for (const order of ['unread, then receive', 'receive, then unread']) {
    test(`handlers can be replaced without losing inspected bytes (${order})`, async (under) => {
      const { client, server, listener } = await connectPair(under);
      const second = new RecordingHandlers();
      const looked: string[] = [];
      server.receive({
        data: (bytes) => {
          looked.push(bytes.toString('latin1').slice(0, 1));
          if (order === 'unread, then receive') server.unread(bytes);
          server.receive(second);
          if (order === 'receive, then unread') server.unread(bytes);
        },
        close: () => looked.push('closed'),
      });
      const bytes = pattern(100_000);
      client.write(bytes.subarray(0, 60_000));
      await eventually(under.host, () => looked.length > 0, 'the first look');
      client.write(bytes.subarray(60_000));
      client.end();
      await eventually(under.host, () => second.closes.length > 0, 'the end');
      same(looked.length, 1, 'calls of the first receiver');
      isTrue(second.all.equals(bytes), 'the second receiver got everything from the first byte on');
      await listener.close();
    });
  }

  test('pushed-back and buffered bytes are delivered before close', async (under) => {
    const { client, server, listener } = await connectPair(under);
    server.receive({ data: (bytes) => server.unread(bytes), close: () => {} });
    client.write(Buffer.from('hello'));
    client.end();
    await sleep(under.host.timers, 50);
    const second = new RecordingHandlers();
    server.receive(second);
    await eventually(under.host, () => second.closes.length === 1, 'the end');
    same(second.all.toString(), 'hello', 'bytes');
    await listener.close();
  });
}

function closingConformance(it: It, makeHost: MakeHost): void {
  const test = hostTest.bind(undefined, it, makeHost);

  test('end sends all that was written, and both ends close without a reason, once', async (under) => {
    const { client, server, listener } = await connectPair(under);
    const recorder = new RecordingHandlers();
    const own = new RecordingHandlers();
    server.receive(recorder);
    client.receive(own);
    const bytes = pattern(3 * MIB);
    client.write(bytes);
    client.end();
    client.end();
    client.write(Buffer.from('after the end: does nothing'));
    await eventually(under.host, () => recorder.closes.length + own.closes.length === 2, 'both ends closed');
    isTrue(recorder.all.equals(bytes), 'everything arrived');
    await sleep(under.host.timers, 20);
    same([recorder.closes, own.closes], [[undefined], [undefined]], 'reasons');
    same([client.closed, server.closed], [true, true], 'closed');
    server.write(Buffer.from('does nothing'));
    server.end();
    server.destroy();
    await listener.close();
  });

  test('a response can be sent after the peer has half-closed', async (under) => {
    const { client, server, listener } = await connectPair(under);
    const own = new RecordingHandlers();
    client.receive(own);
    server.receive(new RecordingHandlers(() => server.write(Buffer.from('answer'))));
    client.write(Buffer.from('question'));
    client.end();
    await eventually(under.peer, () => own.closes.length === 1, 'the end');
    same(own.all.toString(), 'answer', 'bytes');
    await listener.close();
  });

  test('destroy closes at once; the reason stays on this side', async (under) => {
    const { client, server, listener } = await connectPair(under);
    const recorder = new RecordingHandlers();
    const own = new RecordingHandlers();
    server.receive(recorder);
    client.receive(own);
    server.write(Buffer.from('on its way'));
    client.destroy(new HostError('NETWORK', 'enough'));
    same(client.closed, true, 'closed');
    same(own.closes, [], 'closes within the call');
    client.write(Buffer.from('does nothing'));
    same(client.bufferedBytes, 0, 'buffered');
    await eventually(under.host, () => own.closes.length + recorder.closes.length === 2, 'both ends closed');
    await sleep(under.host.timers, 20);
    same(own.closes, ['enough'], 'own reason');
    same(own.bytes, 0, 'bytes delivered after destroy');
    same([recorder.closes.length, recorder.bytes], [1, 0], 'closes and bytes of the other end');
    await listener.close();
  });

  test('a handler that throws closes its connection, with the error as reason, and no other', async (under) => {
    const one = await connectPair(under);
    const other = await connectPair(under);
    const oneRecorder = new RecordingHandlers(() => throwInjected());
    const otherRecorder = new RecordingHandlers();
    const clientRecorder = new RecordingHandlers();
    one.server.receive(oneRecorder);
    other.server.receive(otherRecorder);
    one.client.receive(clientRecorder);
    one.client.write(Buffer.from('x'));
    await eventually(
      under.host,
      () => oneRecorder.closes.length + clientRecorder.closes.length === 2,
      'the end of the one',
    );
    same(oneRecorder.closes, ['injected by the test'], 'reason');
    other.client.write(Buffer.from('y'));
    await eventually(under.host, () => otherRecorder.bytes === 1, 'the bytes of the other');
    other.client.destroy();
    await one.listener.close();
    await other.listener.close();
  });

  test('a drain handler that throws closes its connection too', async (under) => {
    const { client, listener } = await connectPair(under);
    const closes: unknown[] = [];
    client.receive({ data: () => {}, close: (reason) => closes.push(reason?.message), drain: throwInjected });
    client.write(Buffer.from('x'));
    await eventually(under.peer, () => closes.length === 1, 'the end');
    same(closes, ['injected by the test'], 'reason');
    await listener.close();
  });

  test('handlers set after the peer ended receive the data, then close', async (under) => {
    const { client, server, listener } = await connectPair(under);
    client.write(Buffer.from('final data'));
    client.end();
    await sleep(under.host.timers, 50);
    const recorder = new RecordingHandlers();
    server.receive(recorder);
    same(recorder.closes, [], 'closes within the call');
    await eventually(under.host, () => recorder.closes.length === 1, 'the end');
    same(recorder.all.toString(), 'final data', 'bytes');
    same(recorder.closes, [undefined], 'reason');
    await listener.close();
  });

  test('handlers set after destroy receive close with the reason', async (under) => {
    const { client, listener } = await connectPair(under);
    client.destroy(new HostError('NETWORK', 'enough'));
    await sleep(under.peer.timers, 20);
    const recorder = new RecordingHandlers();
    client.receive(recorder);
    await eventually(under.peer, () => recorder.closes.length === 1, 'the end');
    same(recorder.closes, ['enough'], 'reason');
    await listener.close();
  });
}

function throwInjected(): never {
  throw new Error('injected by the test');
}
