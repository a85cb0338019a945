// Writes the packages and the chart to dist/release as they are published, without changing the clone. Needs a build.
import { execFileSync, execSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { manifestWithLinks, readmeWithLinks, webAddressOf } from './package-page.mjs';
import { OUT, ROOT, publicPackages, readJson } from './workspace.mjs';

const web = webAddressOf(execFileSync('git', ['remote', 'get-url', 'origin'], { cwd: ROOT, encoding: 'utf8' }).trim());
const image = `ghcr.io${new URL(web).pathname.toLowerCase()}`;
const { version } = readJson(ROOT, 'package.json');
const edit = (file, change) => writeFileSync(file, change(readFileSync(file, 'utf8')));

function packPackages() {
  const staging = join(OUT, 'staging');
  const packages = publicPackages();
  for (const one of packages) {
    const copy = join(staging, one.directory);
    const filter = (path) => !['node_modules', 'out-tsc'].includes(basename(path));
    cpSync(join(ROOT, one.directory), copy, { recursive: true, filter });
    edit(join(copy, 'package.json'), () => `${JSON.stringify(manifestWithLinks(one, web), undefined, 2)}\n`);
    edit(join(copy, 'README.md'), (readme) => readmeWithLinks(readme, one, web));
  }
  const folders = packages.map(({ directory }) => `./staging/${directory}`).join(' ');
  const packed = execSync(`npm pack --json --pack-destination npm ${folders}`, { cwd: OUT, maxBuffer: 1 << 28 });
  rmSync(staging, { recursive: true });
  const byName = new Map(Object.values(JSON.parse(String(packed))).map((one) => [one.name, one]));
  return packages.map(({ manifest: { name } }) => {
    const { filename, integrity } = byName.get(name);
    return { name, file: `npm/${filename}`, integrity };
  });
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
