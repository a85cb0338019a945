import { canonicalIp, isLoopback } from './ip-address';

it.each(['localhost', '127.0.0.1', '127.9.9.9', '::1', '[::1]', '0:0:0:0:0:0:0:1', '::ffff:127.0.0.1'])(
  '%s is loopback',
  (host) => expect(isLoopback(host)).toBe(true),
);

it.each(['', '127.example.org', '127.0.0.1.example.org', '127.1', '0.0.0.0', '::', '10.0.0.1'])(
  '%j is not loopback',
  (host) => expect(isLoopback(host)).toBe(false),
);

it.each([
  ['::ffff:10.0.0.1', '10.0.0.1'],
  ['[FD00:0::1]', 'fd00::1'],
  ['fe80::1%eth0', 'fe80::1'],
  ['broker', undefined],
])('spells %s as %s', (host, expected) => expect(canonicalIp(host)).toBe(expected));
