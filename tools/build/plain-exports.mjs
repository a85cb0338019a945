// TypeScript compiles `export { name } from` to a getter on `exports`. V8 keeps an object with such getters as a hash
// table and cannot inline through it, so every use of another package's constant or function costs a lookup and a call.
// That was 8 % of a broker's CPU time per send. The build therefore turns the getters of the packages' entry points
// into assignments. Both forms behave alike as long as no exported name is reassigned, and no package imports its own
// entry point.
import { existsSync, readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';

const GETTER =
  /^Object\.defineProperty\(exports, "(\w+)", \{ enumerable: true, get: function \(\) \{ return ([\w.]+); \} \}\);/gm;

/** The compiled entry points that exist so far, relative to the repository's root. */
export const entryPoints = () =>
  readdirSync('packages')
    .flatMap((name) => ['index', 'internals'].map((entry) => `packages/${name}/dist/${entry}.js`))
    .filter(existsSync);

/** Rewrites a compiled file. Its lines stay where they are, so its source map remains valid. */
export function makeExportsPlain(file) {
  const compiled = readFileSync(file, 'utf8');
  const plain = compiled.replace(GETTER, 'exports.$1 = $2;');
  if (plain === compiled) return;
  // Nx builds some packages while the tests of others are loading this file.
  writeFileSync(`${file}.${process.pid}`, plain);
  renameSync(`${file}.${process.pid}`, file);
}
