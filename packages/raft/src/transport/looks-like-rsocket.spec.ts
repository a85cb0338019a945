import { looksLikeRSocket } from './looks-like-rsocket';

it('distinguishes RSocket from remoting by nine bytes', () => {
  const setup = Buffer.from([0, 0, 60, 0, 0, 0, 0, 0x04, 0x00, 0x00]);
  expect(looksLikeRSocket(setup)).toBe('rsocket');
  for (let length = 0; length < 9; length++) expect(looksLikeRSocket(setup.subarray(0, length))).toBe('need-more');
  expect(looksLikeRSocket(Buffer.from([0, 0, 60, 0, 0, 0, 0, 0x34, 0x00]))).toBe('rsocket');
  // A remoting frame of 256 bytes with a JSON header of 4 to 7: only the ninth byte differs.
  for (const headerLength of [4, 5, 6, 7, 52, 55, 200]) {
    expect(looksLikeRSocket(Buffer.from([0, 0, 1, 0, 0, 0, 0, headerLength, 0x7b]))).toBe('other');
  }
  expect(looksLikeRSocket(Buffer.from('GET / HTTP/1.1'))).toBe('other');
  expect(looksLikeRSocket(Buffer.from([0, 0, 1, 9]))).toBe('other');
});
