// Bundles ui/ into dist/ui, with compressed copies. Does nothing if no input has changed since the last run.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { HELP_SOURCES, helpPages } from './help-pages.mjs';

const PACKAGE = resolve(import.meta.dirname, '..');
const SOURCES = join(PACKAGE, 'ui');
const OUTPUT = join(PACKAGE, 'dist/ui');
/** The extension keeps it out of the package and the distribution. */
const STAMP = join(PACKAGE, 'dist/ui.tsbuildinfo');

function fingerprint() {
  const sources = readdirSync(SOURCES, { recursive: true }).filter((name) => /\.\w+$/.test(name));
  const scripts = readdirSync(import.meta.dirname).map((name) => join(import.meta.dirname, name));
  const others = [...scripts, ...HELP_SOURCES, join(PACKAGE, '../../package-lock.json')];
  const hash = createHash('sha256');
  for (const file of [...sources.sort().map((name) => join(SOURCES, name)), ...others]) hash.update(readFileSync(file));
  return hash.digest('hex');
}

function writeAsset({ path, contents }) {
  writeFileSync(path, contents);
  if (!/\.(js|css)$/.test(path)) return;
  writeFileSync(`${path}.gz`, gzipSync(contents, { level: 9 }));
  writeFileSync(`${path}.br`, brotliCompressSync(contents, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }));
}

/** The licenses of the bundled libraries require their text to be shipped with them. */
function licensesOf(inputs) {
  const directories = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return [...new Set(directories)].sort().map((path) => {
    const directory = join(PACKAGE, path);
    const { name, version, license } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
    const file = readdirSync(directory).find((one) => /^licen[cs]e/i.test(one));
    return `${name} ${version} (${license})\n\n${file ? readFileSync(join(directory, file), 'utf8') : ''}`;
  });
}

async function buildUi() {
  const { build } = await import('esbuild');
  const { outputFiles, metafile } = await build({
    absWorkingDir: PACKAGE,
    entryPoints: ['ui/main.tsx', 'ui/icon.svg'],
    outdir: 'dist/ui/assets',
    entryNames: '[name]-[hash]',
    loader: { '.svg': 'copy', '.woff2': 'file' },
    tsconfig: 'tsconfig.ui.json',
    target: ['chrome123', 'firefox120', 'safari17.5'],
    bundle: true,
    minify: true,
    format: 'esm',
    charset: 'utf8',
    legalComments: 'none',
    write: false,
    metafile: true,
    logLevel: 'warning',
  });
  rmSync(OUTPUT, { recursive: true, force: true });
  mkdirSync(join(OUTPUT, 'assets'), { recursive: true });
  outputFiles.forEach(writeAsset);
  const urlOf = (extension) => `/assets/${basename(outputFiles.find(({ path }) => path.endsWith(extension)).path)}`;
  const page = readFileSync(join(SOURCES, 'index.html'), 'utf8').replace(/asset:(\.\w+)/g, (_, one) => urlOf(one));
  writeFileSync(join(OUTPUT, 'index.html'), page);
  mkdirSync(join(OUTPUT, 'help'));
  for (const [language, html] of await helpPages(urlOf('.css'), urlOf('.svg'))) {
    writeFileSync(join(OUTPUT, `help/${language}.html`), html);
  }
  writeFileSync(join(OUTPUT, 'LICENSES.txt'), licensesOf(Object.keys(metafile.inputs)).join('\n\n'));
}

const current = fingerprint();
if (![STAMP, OUTPUT].every(existsSync) || readFileSync(STAMP, 'utf8') !== current) {
  await buildUi();
  writeFileSync(STAMP, current);
}
