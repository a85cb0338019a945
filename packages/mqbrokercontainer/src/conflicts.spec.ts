import { findConflict, type Claims } from './conflicts';

const existing: Claims = { owner: 'a.conf', identity: 'c:a:0', ports: [{ host: '10.0.0.1', port: 1 }], paths: ['/a'] };

it.each<[Partial<Claims>, string | undefined]>([
  [{}, undefined],
  [{ identity: 'c:a:0' }, 'the identity c:a:0'],
  [{ ports: [{ host: '10.0.0.1', port: 1 }] }, 'the port 1'],
  [{ ports: [{ host: '0.0.0.0', port: 1 }] }, 'the port 1'],
  [{ ports: [{ host: '10.0.0.2', port: 1 }] }, undefined],
  [{ paths: ['/b', '/a'] }, 'the store path /a'],
])('a broker with %j conflicts in %s', (claims, shared) => {
  const added = { owner: 'b.conf', identity: 'c:b:0', ports: [], paths: [], ...claims };
  expect(findConflict(added, [existing])).toBe(shared && `${shared} of b.conf is already used by a.conf`);
});
