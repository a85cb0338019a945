import { MessageReader, frame } from './framing';

const messages = [0, 1, 4, 5, 300, 0, 2].map((length, index) => Buffer.alloc(length, index + 1));

it('reads the same messages whatever the chunk size', () => {
  const bytes = frame(messages);
  for (let size = 1; size <= bytes.length; size += 1) {
    const reader = new MessageReader(300);
    const read: string[] = [];
    const receiver = { receive: (message: Buffer) => void read.push(message.toString('hex')) };
    for (let at = 0; at < bytes.length; at += size) reader.read(bytes.subarray(at, at + size), receiver);
    expect([read, reader.heldBytes]).toEqual([messages.map((message) => message.toString('hex')), 0]);
  }
});

it('allocates for the bytes that arrived, not for the announced length', () => {
  const reader = new MessageReader(2 ** 30);
  reader.read(Buffer.from([0, 0x40, 0, 0, 0, 1, 2, 3]), { receive: () => {} });
  expect(reader.heldBytes).toBeLessThan(100);
});

it('rejects a message above the limit by its prefix, even a split one', () => {
  const reader = new MessageReader(255);
  reader.read(Buffer.from([0, 0, 0]), { receive: () => {} });
  expect(() => reader.read(Buffer.from([1, 0]), { receive: () => {} })).toThrow(/256 B, at most 255/);
});

it.each([105, 50])('retains no more than a message and its prefix, with a first chunk of %i B', (cut) => {
  const socketBuffer = Buffer.alloc(65_536);
  frame([Buffer.alloc(100)]).copy(socketBuffer);
  const reader = new MessageReader(300);
  let retained = Infinity;
  const receiver = {
    receive: ({ buffer }: Buffer) => {
      retained = buffer.byteLength;
    },
  };
  for (const chunk of [socketBuffer.subarray(0, cut), socketBuffer.subarray(cut, 105)]) reader.read(chunk, receiver);
  expect(retained).toBeLessThanOrEqual(105);
});
