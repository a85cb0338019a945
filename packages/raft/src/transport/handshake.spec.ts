import { OLDEST_VERSION, PROTOCOL_VERSION, decodeHello, encodeHello, type Hello } from '../proto/codec';
import { helloTo, validateHello } from './handshake';

const peers = ['a', 'b', 'c'].map((id) => ({ id, address: '127.0.0.1:1' }));
const a = { group: 'g', id: 'a', peers };
const b = { group: 'g', id: 'b', peers };

it('two members of a group accept each other, over the wire', () => {
  expect(validateHello(b, decodeHello(encodeHello(helloTo(a, 'b'))))).toEqual({ accepted: true, peer: 'a' });
});

it.each<[string, Partial<Hello>, RegExp]>([
  ['of another group', { group: 'other' }, /node a belongs to group other, not g/],
  ['that is unknown', { from: 'x' }, /node x is not a member of group g/],
  ['with the id of this node', { from: 'b' }, /node b is not a member/],
  ['that addresses another node', { to: 'c' }, /node a looks for c, this is b/],
  ['that sent a rejection', { rejection: 'no' }, /the peer rejects: no/],
  [
    'that is too new',
    { protocolVersion: 9, oldestVersion: PROTOCOL_VERSION + 1 },
    /speaks versions 2 to 9, node b 1 to 1/,
  ],
  ['that is too old', { protocolVersion: OLDEST_VERSION - 1, oldestVersion: 0 }, /speaks versions 0 to 0/],
])('rejects a peer %s', (_, change, because) => {
  expect(validateHello(b, { ...helloTo(a, 'b'), ...change })).toMatchObject({
    accepted: false,
    because: expect.stringMatching(because),
  });
});

it('accepts a newer version that still supports this one', () => {
  const newer = { ...helloTo(a, 'b'), protocolVersion: PROTOCOL_VERSION + 3, oldestVersion: PROTOCOL_VERSION };
  expect(validateHello(b, newer)).toMatchObject({ accepted: true });
});
