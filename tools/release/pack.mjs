// Writes the packages and the chart to dist/release as they are published, without changing the clone. Needs a build.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeWithLinks, manifestWithLinks, readmeWithLinks, webAddressOf } from './package-page.mjs';
import { OUT, ROOT, packInto, publicPackages, readJson } from './workspace.mjs';

const web = webAddressOf(execFileSync('git', ['remote', 'get-url', 'origin'], { cwd: ROOT, encoding: 'utf8' }).trim());
const image = `ghcr.io${new URL(web).pathname.toLowerCase()}`;
const { version } = readJson(ROOT, 'package.json');
const edit = (file, change) => writeFileSync(file, change(readFileSync(file, 'utf8')));

function packPackages() {
  const packages = publicPackages().map((one, _, all) => ({
    ...one,
    manifest: manifestWithLinks(one, web),
    readme: readmeWithLinks(readFileSync(join(ROOT, one.directory, 'README.md'), 'utf8'), one, web, all),
    editCode: (code) => codeWithLinks(code, one.manifest, web),
  }));
  const tarballs = packInto(join(OUT, 'npm'), packages);
  return tarballs.map(({ name, filename, integrity }) => ({ name, file: `npm/${filename}`, integrity }));
}

function copyChart() {
  const chart = join(OUT, 'chart');
  cpSync(join(ROOT, 'deploy/helm/batonmq'), chart, { recursive: true });
  edit(join(chart, 'Chart.yaml'), (text) => `${text}home: ${web}\n`);
  edit(join(chart, 'values.yaml'), (text) =>
    text.replace(/(?<=^image:\n)( {2}#.*\n)* {2}repository: .*/m, `  repository: ${image}`),
  );
}

rmSync(OUT, { recursive: true, force: true });
mkdirSync(join(OUT, 'npm'), { recursive: true });
copyChart();
const release = { version, web, image, packages: packPackages() };
writeFileSync(join(OUT, 'release.json'), `${JSON.stringify(release, undefined, 2)}\n`);
console.log(`${OUT}: ${release.packages.length} packages and the chart of ${version}, with links to ${web}`);
