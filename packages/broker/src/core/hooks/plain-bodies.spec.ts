import { withPlainBodies } from './plain-bodies';

it('decompresses a body on first access, once, and within the limit of the call', () => {
  const plain = Buffer.alloc(50 * 1024 * 1024);
  const inflate = jest.fn((_: Buffer, maxBytes: number) => {
    if (plain.length > maxBytes) throw new RangeError('too large');
    return plain;
  });
  const stored = { sysFlag: 0x301, body: Buffer.from('small') };
  const [first, second, third] = withPlainBodies([stored, stored, stored], { inflate, deflate: jest.fn() });
  expect(first?.sysFlag).toBe(0);
  expect(inflate).not.toHaveBeenCalled();
  expect([first, first, second].every((message) => message?.body === plain)).toBe(true);
  expect(inflate).toHaveBeenCalledTimes(2);
  expect(() => third?.body).toThrow(expect.objectContaining({ code: 'UNREADABLE_BODY' }));
});
