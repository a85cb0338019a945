import type * as crypto from 'node:crypto';
import type * as zlib from 'node:zlib';

// This package gets built-in modules from `process.getBuiltinModule`, because `require` does not exist in an ESM
// bundle. These are also loaded lazily, so that tools that do not sign or compress start faster.
let loadedCrypto: typeof crypto | undefined;
let loadedZlib: typeof zlib | undefined;

export const cryptoModule = (): typeof crypto => {
  loadedCrypto ??= process.getBuiltinModule('node:crypto');
  return loadedCrypto;
};
export const zlibModule = (): typeof zlib => {
  loadedZlib ??= process.getBuiltinModule('node:zlib');
  return loadedZlib;
};
