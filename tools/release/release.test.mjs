import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { codeWithLinks, readmeWithLinks, webAddressOf } from './package-page.mjs';
import { ROOT, VERSION_FIELDS, publicPackages, readJson } from './workspace.mjs';

const WEB = 'https://example.com/Shop/mq';
const read = (...path) => readFileSync(join(ROOT, ...path), 'utf8');
const { version } = readJson(ROOT, 'package.json');
const packages = publicPackages();

test('the packages, the chart and the image have one version', () => {
  for (const { manifest } of packages) assert.equal(manifest.version, version, manifest.name);
  for (const { file, field } of VERSION_FIELDS) assert.equal(read(file).match(field)?.at(-1), version, file);
});

test('no program depends on OpenTelemetry, etcd or the AWS SDK, except as an optional peer', () => {
  const optional = /^@(batonmq\/(otlp|controller-etcd)$|aws-sdk|grpc|opentelemetry)/;
  for (const { manifest } of packages.filter(({ manifest }) => !optional.test(manifest.name))) {
    const required = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }).filter(
      (name) => optional.test(name) && !manifest.peerDependenciesMeta?.[name]?.optional,
    );
    assert.deepEqual(required, [], manifest.name);
  }
});

test('a package is published after its dependencies', () => {
  const names = packages.map(({ manifest }) => manifest.name);
  for (const [at, { manifest }] of packages.entries()) {
    for (const name of Object.keys(manifest.dependencies ?? {})) assert.ok(names.indexOf(name) < at, manifest.name);
  }
});

test('every form of a remote gives the web address, without credentials', () => {
  for (const remote of [
    WEB,
    `${WEB}.git`,
    'https://user:secret@example.com/Shop/mq.git/',
    'git@example.com:Shop/mq.git',
    'ssh://git@example.com:2222/Shop/mq.git',
  ]) {
    assert.equal(webAddressOf(remote), WEB, remote);
  }
  for (const remote of ['/srv/mq.git', '../mq', 'file:///srv/mq.git', 'C:/mq']) {
    assert.throws(() => webAddressOf(remote), /git remote set-url/, remote);
  }
});

test('only relative links outside code are changed', () => {
  const one = { directory: 'packages/a', manifest: { name: 'a', version: '1.2.3' } };
  const kept = '[a](#top) [b](https://example.org) `list[0](x)`\n```ts\nlist[0](x);\n```\n';
  assert.equal(
    readmeWithLinks(`${kept}[\`c\`](../../examples/c.mjs#d) ![e](e.png)`, one, WEB),
    `${kept}[\`c\`](${WEB}/blob/v1.2.3/examples/c.mjs#d) ![e](${WEB}/raw/v1.2.3/packages/a/e.png)`,
  );
});

test("the install command has the packages of the README's example", () => {
  const one = { directory: 'packages/a', manifest: { name: 'a', version: '1.2.3' } };
  const readme = 'Not yet on npm: use `npm start`.\nThe example also needs `b` and `c`.\n\n`d`';
  assert.equal(readmeWithLinks(readme, one, WEB), 'Install it with `npm install a b c`.\n\n`d`');
});

test("an app's page shows npx and a global installation, with every command that it uses", () => {
  const apps = packages.filter(({ shortName }) => /^(mq|batonmq$|console$)/.test(shortName));
  const pageOf = (one) => readmeWithLinks(read(one.directory, 'README.md'), one, WEB, packages);
  for (const one of apps) {
    assert.match(pageOf(one), new RegExp(`^npx ${one.manifest.name} [^]*^npm install -g ${one.manifest.name}`, 'm'));
  }
  const broker = pageOf(apps.find(({ shortName }) => shortName === 'mqbroker'));
  assert.match(broker, /^npm install -g .*@batonmq\/mqnamesrv.*@batonmq\/launcher/m);
  const proxy = pageOf(apps.find(({ shortName }) => shortName === 'mqproxy'));
  assert.doesNotMatch(proxy, /^npm install -g .*mqbroker/m);
});

test('a published program cites pages by their address', () => {
  const page = 'docs/operations/manual.md#restore';
  assert.equal(
    codeWithLinks(`see ${page}, not https://example.org/${page}`, { version: '1.2.3' }, WEB),
    `see ${WEB}/blob/v1.2.3/${page}, not https://example.org/${page}`,
  );
});

test('the links of each package page lead to files of the repository, and none says that it is unpublished', () => {
  for (const one of packages) {
    const page = readmeWithLinks(read(one.directory, 'README.md'), one, WEB);
    assert.doesNotMatch(page, /\]\(\.|not (yet |published )+on npm/i, one.directory);
    for (const [, path] of page.matchAll(/example\.com\/Shop\/mq\/\w+\/v[^/]+\/([^#)]*)/g)) {
      assert.ok(existsSync(join(ROOT, path)), `${one.directory}: ${path}`);
    }
  }
});

test('passes on the optional peers of dependencies, which Yarn takes only from the package that imports them', () => {
  const manifests = new Map(packages.map(({ manifest }) => [manifest.name, manifest]));
  const missing = [...manifests.values()].flatMap(({ name, dependencies = {}, peerDependencies = {} }) =>
    Object.keys(dependencies)
      .flatMap((dependency) => Object.keys(manifests.get(dependency)?.peerDependencies ?? {}))
      // The store passes this module to the Host.
      .filter((peer) => peer !== 'classic-level' && !(peer in dependencies) && !(peer in peerDependencies))
      .map((peer) => `${name} lacks ${peer}`),
  );
  assert.deepEqual(missing, []);
});

test('provides the peers that third-party dependencies require, which Yarn does not install by itself', () => {
  const locked = readJson(ROOT, 'package-lock.json').packages;
  const missing = packages.flatMap(({ manifest: { name, dependencies = {} } }) =>
    Object.keys(dependencies).flatMap((dependency) => {
      const { peerDependencies = {}, peerDependenciesMeta = {} } = locked[`node_modules/${dependency}`] ?? {};
      return Object.keys(peerDependencies)
        .filter((peer) => !peerDependenciesMeta[peer]?.optional && !(peer in dependencies))
        .map((peer) => `${name} lacks ${peer}`);
    }),
  );
  assert.deepEqual(missing, []);
});
