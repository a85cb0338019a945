import { messagingService, readerOf } from './service';

it('ignores unknown fields from newer clients', () => {
  const { requestSerialize } = messagingService['QueryRoute'] as (typeof messagingService)[string];
  /** Field 900, a one-character string. */
  const added = Buffer.from([0xa2, 0x38, 1, 0x78]);
  const request = requestSerialize({ topic: { name: 'orders' } });
  expect(readerOf('QueryRoute')(Buffer.concat([added, request, added]))).toMatchObject({ topic: { name: 'orders' } });
});

it.each([
  ['a truncated request', Buffer.from([0x0a, 9]), /QueryRouteRequest cannot be read: index out of range/],
  ['megabytes without a message', Buffer.alloc(5_000_000), /it has 5000000 B, at most 4194304/],
])('%s is a bad request', (_what, bytes, text) => {
  const rejection = { code: 'BAD_REQUEST', message: expect.stringMatching(text) };
  expect(() => readerOf('QueryRoute')(bytes)).toThrow(expect.objectContaining(rejection));
});

it.each([
  ['ReceiveMessage', { messageQueue: { acceptMessageTypes: Array(3000).fill(1) } }, 'more than 2000 fields'],
  ['AckMessage', { entries: Array(6000).fill({}) }, 'more than 5000 fields'],
  ['Telemetry', { settings: { publishing: { topics: Array(11_000).fill({ name: 't' }) } } }, 'more than 20000 fields'],
  ['SendMessage', { messages: Array(5).fill({ userProperties: { a: 'x'.repeat(1 << 20) } }) }, 'characters of text'],
])('limits what a request of %s decodes to', (method, request, text) => {
  const { requestSerialize } = messagingService[method] as (typeof messagingService)[string];
  expect(() => readerOf(method)(requestSerialize(request))).toThrow(text);
});

it('limits the keys of maps, but no other first field', () => {
  const read = (method: string, request: object) => () =>
    readerOf(method)((messagingService[method] as (typeof messagingService)[string]).requestSerialize(request));
  const long = 'a'.repeat(16_384);
  const tagged = { userProperties: { a: long }, systemProperties: { tag: long } };
  const numeric = Object.fromEntries(Array.from({ length: 4097 }, (_, index) => [index, '']));
  expect(read('SendMessage', { messages: [tagged, tagged] })).not.toThrow();
  expect(read('SendMessage', { messages: [tagged, { userProperties: { a: '', [long]: '' } }] })).toThrow(
    'a name of more than',
  );
  expect(read('SendMessage', { messages: [{ userProperties: numeric }] })).toThrow('numeric property names');
  expect(read('Telemetry', { settings: { clientProperties: { [long]: '' } } })).toThrow('a name of more than');
});
