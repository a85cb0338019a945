import { checkNodeVersion } from './node-version';

it.each([
  { node: '26.0.0' },
  { node: '100.1.0' },
  { node: '24.3.0', bun: '1.5.0' },
  { node: '24.2.0', deno: '2.9.11' },
])('accepts %j', (versions) => {
  expect(() => checkNodeVersion(versions)).not.toThrow();
});

it.each(['8.17.0', '20.19.0', '25.9.0'])('refuses Node.js %s', (node) => {
  const message = expect.stringContaining(`needs Node.js 26 or later, found ${node}`) as string;
  expect(() => checkNodeVersion({ node })).toThrow(expect.objectContaining({ code: 'OLD_NODE', message }));
});
