// The library that decodes users' files is only an ES module. Jest cannot load one without a flag, and `startBroker`
// reads such files in users' tests, so the build compiles the library to CommonJS (docs/decisions/0048-commonjs.md).
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { buildSync } from 'esbuild';

const SOURCE = 'packages/config/src/decode-text.ts';
const OUTPUT = 'packages/config/dist/decode-text.js';
const LICENSE = 'node_modules/@exodus/bytes/LICENSE';

/** Replaces the compiler's output, if that exists so far. */
export function inlineDecoder() {
  if (!existsSync(OUTPUT)) return;
  const [{ text }] = buildSync({
    absWorkingDir: process.cwd(),
    entryPoints: [SOURCE],
    bundle: true,
    platform: 'node',
    format: 'cjs',
    banner: { js: `/*! Includes code of @exodus/bytes.\n\n${readFileSync(LICENSE, 'utf8')}*/` },
    write: false,
  }).outputFiles;
  if (text === readFileSync(OUTPUT, 'utf8')) return;
  // Nx builds some packages while the tests of others are loading this file.
  writeFileSync(`${OUTPUT}.${process.pid}`, text);
  renameSync(`${OUTPUT}.${process.pid}`, OUTPUT);
}
