import { logFileSizeOf } from './log-file-size';

const MIB = 2 ** 20;
const NEW_STORE = { sizes: [], formerSize: undefined, wasJavas: false, freeBytes: 100 * MIB, maxMessageSize: 4 * MIB };

it.each([
  ['a large volume', { freeBytes: 2 ** 40 }, 1024],
  ['a volume of 16 GiB', { freeBytes: 16_384 * MIB }, 1024],
  ['a volume of 1,000 MiB', { freeBytes: 1000 * MIB }, 32],
  ['a volume that is too small for sixteen files of the largest message', {}, 8],
  ['a full volume', { freeBytes: 0 }, 8],
  ['a raised maxMessageSize', { maxMessageSize: 20 * MIB }, 64],
  ['our store on a volume that has filled since', { sizes: [64 * MIB], formerSize: 64 * MIB }, 64],
  ['our store whose only file is cut short', { sizes: [32 * MIB], formerSize: 64 * MIB }, 64],
  ['our store whose lock is damaged', { sizes: [64 * MIB], formerSize: 64 * MIB + 1 }, 64],
  ['our store whose key was removed', { sizes: [3 * MIB], formerSize: 3 * MIB }, 3],
  ['a store of Java with a short last file', { sizes: [3 * MIB, 3 * MIB, MIB], wasJavas: true }, 3],
  ['an empty store of Java', { wasJavas: true }, 1024],
  ['a copy of one file that ends with its data', { sizes: [12_345] }, 1024],
])('for %s', (_name, evidence, mib) => {
  expect(logFileSizeOf({ ...NEW_STORE, ...evidence })).toBe(mib * MIB);
});
