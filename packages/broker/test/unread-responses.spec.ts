import { parseOffsetMessageId } from '@batonmq/message';
import { FrameReader, RequestCode, ResponseCode, encodeFrame } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

it('does not buffer a message for every pull of a client that stopped reading', async () => {
  const work = new BrokerFixture();
  await work.start();
  try {
    await work.send('Orders', 'first');
    const connection = await work.host.network.connect({ host: '127.0.0.1', port: work.port, timeoutMs: 10_000 });
    const codes: number[] = [];
    const reader = new FrameReader();
    connection.receive({
      data: (bytes) => reader.push(bytes, ({ code }) => void codes.push(code)),
      close: () => {},
    });
    connection.pause();
    const header = {
      consumerGroup: 'readers',
      topic: 'Orders',
      queueId: '0',
      queueOffset: '1',
      maxMsgNums: '32',
      sysFlag: '6',
      commitOffset: '0',
      suspendTimeoutMillis: '60000',
      subscription: '*',
      subVersion: '0',
    };
    const write = (bytes: Buffer): void => connection.write(bytes);
    for (let opaque = 1; opaque <= 300; opaque++) {
      encodeFrame({ code: RequestCode.PULL_MESSAGE, opaque, flag: 0, header }, write);
    }
    // Uses the same connection, so it arrives after all pulls are suspended.
    const message = {
      a: 'p',
      b: 'Orders',
      c: 'TBW102',
      d: '4',
      e: '0',
      f: '0',
      g: '0',
      h: '0',
      i: '',
      j: '0',
      k: 'false',
    };
    const large = Buffer.alloc(1_000_000, 'x');
    encodeFrame({ code: RequestCode.SEND_MESSAGE_V2, opaque: 301, flag: 0, header: message, body: large }, write);
    await work.until('all have a response', async () => work.responded(RequestCode.PULL_MESSAGE) === 300);
    connection.resume();
    await work.until('all responses have arrived', async () => codes.length === 301);
    const withMessage = codes.filter((code) => code === ResponseCode.SUCCESS).length - 1;
    expect(withMessage).toBeGreaterThan(0);
    // 4 MiB plus the kernel's socket buffers.
    expect(withMessage).toBeLessThan(50);
    expect(new Set(codes)).toEqual(new Set([ResponseCode.SUCCESS, ResponseCode.PULL_RETRY_IMMEDIATELY]));
    connection.destroy();
  } finally {
    await work.end();
  }
});

it.each(['VIEW_MESSAGE_BY_ID', 'QUERY_MESSAGE'] as const)(
  'does not buffer a message for every %s of a client that stopped reading',
  async (name) => {
    const work = new BrokerFixture();
    await work.start();
    try {
      const sent = await work.send('Orders', 'x'.repeat(1_000_000), { properties: 'KEYS\u0001k\u0002' });
      const offset = String(parseOffsetMessageId(String(sent.extFields['msgId'])).physicalOffset);
      const connection = await work.host.network.connect({ host: '127.0.0.1', port: work.port, timeoutMs: 10_000 });
      const codes: number[] = [];
      const reader = new FrameReader();
      connection.receive({
        data: (bytes) => reader.push(bytes, ({ code }) => void codes.push(code)),
        close: () => {},
      });
      connection.pause();
      const code = RequestCode[name];
      const header = {
        topic: 'Orders',
        offset,
        key: 'k',
        maxNum: '1',
        beginTimestamp: '0',
        endTimestamp: '9'.repeat(14),
      };
      const frames: Buffer[] = [];
      for (let opaque = 1; opaque <= 100; opaque++) {
        encodeFrame({ code, opaque, flag: 0, header }, (bytes) => frames.push(bytes));
      }
      connection.write(Buffer.concat(frames));
      await work.until('the first have a response', async () => work.responded(code) > 0);
      // 4 MiB plus the kernel's socket buffers.
      expect(work.responded(code)).toBeLessThan(50);
      connection.resume();
      await work.until('all responses have arrived', async () => codes.length === 100);
      expect(new Set(codes)).toEqual(new Set([ResponseCode.SUCCESS]));
      connection.destroy();
    } finally {
      await work.end();
    }
  },
);
