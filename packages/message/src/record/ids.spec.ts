import { formatIp, parseIp } from './ip';
import { messageIdPrefix, offsetMessageId, offsetMessageIds, parseOffsetMessageId } from './message-id';

describe('message ids', () => {
  it('are those of store-format.md 18.1', () => {
    const id = offsetMessageId(messageIdPrefix(parseIp('192.168.0.10') as Buffer, 10911), 0x40001000);
    expect(id).toBe('C0A8000A00002A9F0000000040001000');
    expect(parseOffsetMessageId(id)).toEqual({ host: '192.168.0.10', port: 10911, physicalOffset: 0x40001000 });
  });
  it.each([0, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 0xabcdef012345, Number.MAX_SAFE_INTEGER])(
    'hold the offset %d',
    (offset) => {
      expect(offsetMessageId('', offset)).toBe(offset.toString(16).toUpperCase().padStart(16, '0'));
    },
  );
  it('are rejected if malformed', () => {
    expect(() => parseOffsetMessageId('C0A8')).toThrow(expect.objectContaining({ code: 'BAD_MESSAGE_ID' }));
  });
});

describe('addresses', () => {
  it.each([
    ['127.0.0.1', '7f000001'],
    ['::1', '00000000000000000000000000000001'],
    ['fe80::1%eth0', 'fe800000000000000000000000000001'],
    ['::ffff:10.0.0.1', '0a000001'],
    ['1:2:3:4:5:6:7:8', '00010002000300040005000600070008'],
  ])('%s', (text, hex) => expect(parseIp(text)?.toString('hex')).toBe(hex));
  it.each(['localhost', '1.2.3', '256.1.1.1', '1::2::3', ':::', '1:2'])('%s is not an IP address', (text) =>
    expect(parseIp(text)).toBeUndefined(),
  );
  it('print as Java does', () => expect(formatIp(parseIp('::1') as Buffer, 0, 16)).toBe('0:0:0:0:0:0:0:1'));
});

it('parses an address with a zone id, but no long text', () => {
  expect(parseIp('fe80::1%eth0')).toHaveLength(16);
  expect(parseIp(`fe80::1${'%'.repeat(1000)}`)).toBeUndefined();
});

it('the ids of a batch are those of its records', () => {
  const offsets = [0, 0x7fff_ffff, 0x8000_0000, 2 ** 32 + 0xabc, Number.MAX_SAFE_INTEGER];
  const prefix = messageIdPrefix(parseIp('::1') as Buffer, 10911);
  expect(offsetMessageIds(prefix, offsets)).toBe(offsets.map((offset) => offsetMessageId(prefix, offset)).join(','));
});
