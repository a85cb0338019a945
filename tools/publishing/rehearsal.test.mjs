// Rehearses a release: versions and packs a copy of the clone, publishes it to Verdaccio on loopback, and uses the
// packages from empty directories. Third-party packages come from the configured registry. Needs a build.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { freePorts } from 'batonmq';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { ROOT, VERSION_FIELDS, publicPackages, readJson } from '../release/workspace.mjs';
import { killServers, run, startServer, until } from './processes.mjs';
import { startVerdaccio } from './verdaccio.mjs';

const VERSION = '99.0.0';
const WEB = 'https://github.com/Example/batonmq';
const NAMESPACES = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
const lacks = (command, ...args) => spawnSync(command, args).status !== 0 && `${command} is not installed`;
const names = publicPackages().map(({ manifest }) => manifest.name);
let directory;
let clone;
let registry;

/** Copies the built working tree to a repository whose remote is `WEB`. */
async function copyClone() {
  const files = (await run('git', ['ls-files', '-co', '--exclude-standard'], { cwd: ROOT })).split('\n');
  for (const path of [...files, ...publicPackages().map((one) => `${one.directory}/dist`)]) {
    if (path !== '' && fs.existsSync(join(ROOT, path))) {
      fs.cpSync(join(ROOT, path), join(clone, path), { recursive: true });
    }
  }
  fs.symlinkSync(join(ROOT, 'node_modules'), join(clone, 'node_modules'));
  await run('git', ['init'], { cwd: clone });
  await run('git', ['remote', 'add', 'origin', 'git@github.com:Example/batonmq.git'], { cwd: clone });
}

/** Runs `release-publish` with settings that can reach no other registry. */
function publish() {
  const userconfig = join(directory, 'publisher.npmrc');
  fs.writeFileSync(
    userconfig,
    `registry=${registry}\n@batonmq:registry=${registry}\n${registry.slice(5)}:_authToken=any\n`,
  );
  const env = {
    ...process.env,
    npm_config_userconfig: userconfig,
    npm_config_registry: registry,
    'npm_config_@batonmq:registry': registry,
  };
  return run(process.execPath, ['tools/release/publish.mjs'], { cwd: clone, env });
}

/** An empty directory in which npm gets BatonMQ's packages from Verdaccio. */
function emptyDirectory(name) {
  const cwd = join(directory, name);
  fs.mkdirSync(cwd);
  const env = {
    ...process.env,
    'npm_config_@batonmq:registry': registry,
    npm_config_cache: join(directory, 'cache'),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
  };
  const options = { cwd, env };
  const write = (file, text) => fs.writeFileSync(join(cwd, file), text);
  return {
    ...options,
    write,
    node: (...args) => run(process.execPath, args, options),
    npx: (...args) => run('npx', args, options),
    /** Resolves to the third-party packages that the directory then has. */
    async install(...specs) {
      await run('npm', ['install', '--prefix', '.', ...specs], options);
      return Object.entries(readJson(cwd, 'package-lock.json').packages)
        .map(([path, entry]) => ({ ...entry, name: path.split('node_modules/').at(-1) }))
        .filter((one) => one.name !== '' && !names.includes(one.name));
    },
    /** Starts `npx <program> -c <file with these keys>`. */
    launch(program, keys) {
      const file = `${keys.listenPort}.conf`;
      write(
        file,
        Object.entries(keys)
          .map(([key, value]) => `${key}=${value}\n`)
          .join(''),
      );
      // A name without the scope must be an installed command: npx would fetch it from the public registry.
      const install = program.startsWith('@batonmq/') ? '--yes' : '--no';
      return startServer('npx', [install, '--', program, '-c', file], options, /boot success/);
    },
  };
}

/** The keys of a name server with an embedded controller, and a function that returns those of a replica. */
async function clusterKeys() {
  const [port, controllerPort] = await freePorts(2);
  const [namesrvAddr, controllerAddr] = [port, controllerPort].map((one) => `127.0.0.1:${one}`);
  const nameServer = {
    listenPort: port,
    bindAddress: '127.0.0.1',
    kvConfigPath: 'kvConfig.json',
    enableControllerInNamesrv: true,
    controllerDLegerPeers: `n0-${controllerAddr}`,
    controllerDLegerSelfId: 'n0',
    controllerStorePath: 'controller',
  };
  const replica = async () => {
    const [listenPort] = await freePorts(1, [-2, 0, 1]);
    return {
      brokerName: 'broker-a',
      brokerIP1: '127.0.0.1',
      brokerIP2: '127.0.0.1',
      bindAddress: '127.0.0.1',
      listenPort,
      storePathRootDir: `store-${listenPort}`,
      namesrvAddr,
      controllerAddr,
      enableControllerMode: true,
      allAckInSyncStateSet: true,
    };
  };
  return { namesrvAddr, controllerAddr, nameServer, replica };
}

const skip = process.platform === 'win32' ? 'needs process groups' : lacks('git', '--version');

describe('a release', { skip }, () => {
  before(async () => {
    directory = fs.mkdtempSync(join(tmpdir(), 'batonmq-release-'));
    process.once('exit', () => fs.rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
    clone = join(directory, 'clone');
    // npx installs into the cache. Only the downloads are shared with the user's.
    const downloads = join((await run('npm', ['config', 'get', 'cache'], { cwd: directory })).trim(), '_cacache');
    for (const path of [downloads, join(directory, 'cache')]) fs.mkdirSync(path, { recursive: true });
    fs.symlinkSync(downloads, join(directory, 'cache/_cacache'));
    registry = await startVerdaccio(join(directory, 'verdaccio'));
    await copyClone();
    await run(process.execPath, ['tools/release/version.mjs', VERSION], { cwd: clone });
    await run(process.execPath, ['tools/release/pack.mjs'], { cwd: clone });
    await publish();
  });
  after(killServers);

  const published = async (name) => /** @type {any} */ (await (await fetch(registry + name)).json());

  it('has one version for the workspace, its lock file, the chart and the image', () => {
    for (const { file, field } of VERSION_FIELDS) {
      assert.equal(fs.readFileSync(join(clone, file), 'utf8').match(field).at(-1), VERSION, file);
    }
    for (const [path, entry] of Object.entries(readJson(clone, 'package-lock.json').packages)) {
      if (path.includes('node_modules')) continue;
      const ranges = Object.entries({ ...entry.dependencies, ...entry.devDependencies, ...entry.peerDependencies });
      const versions = [entry.version, ...ranges.filter(([name]) => names.includes(name)).map(([, range]) => range)];
      assert.deepEqual([...new Set(versions)], [VERSION], path);
    }
  });

  it('has a chart that runs the published image', { skip: lacks('helm', 'version') }, async () => {
    await run('helm', ['package', 'dist/release/chart'], { cwd: clone });
    const objects = await run('helm', ['template', 'shop', `batonmq-${VERSION}.tgz`], { cwd: clone });
    assert.deepEqual(
      [...new Set(objects.match(/(?<=image: "?)[^"\s]*batonmq[^"\s]*/g))],
      [`ghcr.io/example/batonmq:${VERSION}`],
    );
  });

  it('has package pages that link to the remote', async () => {
    for (const name of names) {
      const { versions, readme, 'dist-tags': tags } = await published(name);
      const { description, license, repository, homepage, bugs } = versions[VERSION];
      assert.ok(description && license, name);
      assert.deepEqual([tags.latest, repository.url, bugs.url], [VERSION, `git+${WEB}.git`, `${WEB}/issues`], name);
      assert.equal(homepage, `${WEB}/tree/v${VERSION}/${repository.directory}#readme`);
      assert.match(readme, new RegExp(`^# ${name}\n`));
      assert.doesNotMatch(readme, /\]\(\.|Not yet on npm/, name);
    }
  });

  it('has tarballs without stray files, whose types and entry points resolve', async () => {
    for (const { name, file } of readJson(clone, 'dist/release/release.json').packages) {
      const bytes = new Uint8Array(fs.readFileSync(join(clone, 'dist/release', file)));
      const { messages, pkg } = await publint({ pack: { tarball: bytes.slice().buffer }, strict: true });
      assert.deepEqual(
        messages.map((message) => formatMessage(message, pkg)),
        [],
        name,
      );
      const unpacked = createPackageFromTarballData(bytes);
      const files = unpacked.listFiles();
      assert.ok(files.includes(`/node_modules/${name}/LICENSE`), name);
      assert.deepEqual(
        files.filter((path) => /tsbuildinfo|\.spec\./.test(path)),
        [],
      );
      const types = await checkPackage(unpacked);
      // node10 resolution ignores `exports` and finds only the main entry.
      const isReal = (one) => one.resolutionKind !== 'node10';
      assert.deepEqual(('problems' in types ? types.problems : []).filter(isReal), [], name);
    }
  });

  it('can be published again after a failure, but not with other contents', async () => {
    const path = join(clone, 'dist/release/release.json');
    const original = fs.readFileSync(path, 'utf8');
    const {
      packages: [first],
      ...release
    } = JSON.parse(original);
    try {
      fs.writeFileSync(path, JSON.stringify({ ...release, packages: [first] }));
      assert.match(await publish(), /already published/);
      fs.writeFileSync(path, JSON.stringify({ ...release, packages: [{ ...first, integrity: 'sha512-other' }] }));
      await assert.rejects(publish(), /was not published/);
    } finally {
      fs.writeFileSync(path, original);
    }
  });

  it('fails over when started with npx, and loses no message of a client that is installed alone', async (t) => {
    const servers = emptyDirectory('servers');
    const app = emptyDirectory('app');
    const { namesrvAddr, controllerAddr, nameServer, replica } = await clusterKeys();
    const stateIs = (expected) =>
      until(String(expected), async () =>
        expected.test(
          await servers.npx('--yes', '@batonmq/mqadmin', 'getSyncStateSet', '-a', controllerAddr, '-b', 'broker-a'),
        ),
      );
    const installed = await app.install('@batonmq/client');
    t.diagnostic(`@batonmq/client installs ${installed.length} third-party packages`);
    app.write('client.mjs', fs.readFileSync(join(import.meta.dirname, 'sample-apps/client.mjs')));

    t.after(await servers.launch('@batonmq/mqnamesrv', nameServer));
    const killMaster = await servers.launch('@batonmq/mqbroker', await replica());
    await stateIs(/#MasterBrokerId\t1\n/);
    t.after(await servers.launch('@batonmq/mqbroker', await replica()));
    await stateIs(/#SyncStateSetNums\t2\n/);
    assert.equal(await app.node('client.mjs', namesrvAddr, 'before'), 'before\n');
    await killMaster();
    await stateIs(/#MasterBrokerId\t2\n/);
    assert.equal(await app.node('client.mjs', namesrvAddr, 'after'), 'before after\n');
  });

  describe(
    'has apps whose pages work for a reader who has only npm',
    { skip: lacks('unshare', ...NAMESPACES, 'ip', 'link') },
    () => {
      const apps = names.filter((name) => /^(batonmq|@batonmq\/(mq.*|console))$/.test(name));
      let batonmq;

      // The pages run without a network, so everything that they fetch must be in npm's cache.
      before(async () => {
        // Only the scope points at Verdaccio.
        batonmq = (await published('batonmq')).versions[VERSION].dist.tarball;
        const specs = apps.map((name) => (name === 'batonmq' ? batonmq : name));
        const { cwd, env, install } = emptyDirectory('prefetch');
        await install(...specs);
        // npx asks for the abbreviated metadata, which npm caches separately.
        await run('npm', ['cache', 'add', ...specs], { cwd, env });
      });

      for (const name of apps) {
        it(name, async () => {
          const { cwd, env } = emptyDirectory(`page-${basename(name)}`);
          const page = `${cwd}.md`;
          const { readme } = await published(name);
          fs.writeFileSync(page, readme.replace(/(?<=^npx |^npm install -g )batonmq\b/gm, batonmq));
          const prefix = `${cwd}-global`;
          // A shell drops the variable that names the scope's registry, so npm needs it in a file.
          const userconfig = `${cwd}.npmrc`;
          fs.writeFileSync(userconfig, `@batonmq:registry=${registry}\n`);
          const asReader = {
            ...env,
            HOME: cwd,
            // The commands of this workspace would hide one that the page has not installed.
            PATH: [
              join(prefix, 'bin'),
              ...process.env.PATH.split(':').filter((path) => !path.includes('node_modules/.bin')),
            ].join(':'),
            npm_config_prefix: prefix,
            npm_config_userconfig: userconfig,
            npm_config_offline: 'true',
            npm_config_registry: (await run('npm', ['config', 'get', 'registry'], { cwd })).trim(),
          };
          const follow = [process.execPath, join(import.meta.dirname, 'follow-page.mjs'), page];
          const script = 'ip link set lo up && "$@"; exit $?';
          await run('unshare', [...NAMESPACES, 'sh', '-c', script, 'sh', ...follow], { cwd, env: asReader });
        });
      }
    },
  );

  it('has programs that cite pages by their address', async () => {
    const { cwd, install } = emptyDirectory('citations');
    await install('@batonmq/mqadmin');
    const doctor = fs.readFileSync(join(cwd, 'node_modules/@batonmq/mqadmin/dist/doctor/doctor.js'), 'utf8');
    assert.ok(doctor.includes(`see ${WEB}/blob/v${VERSION}/docs/operations/troubleshooting.md#`));
  });

  it("has a client without install scripts, and an mqadmin with only the store's", async () => {
    const withScripts = async (name) => {
      const installed = await emptyDirectory(name).install('--package-lock-only', `@batonmq/${name}`);
      return installed.filter(({ hasInstallScript }) => hasInstallScript).map((one) => one.name);
    };
    assert.deepEqual(await withScripts('client'), []);
    // mqadmin inspects stores with broker-store, which needs LevelDB for its lock.
    assert.deepEqual(await withScripts('mqadmin'), ['classic-level']);
  });

  it('has servers without the optional packages, whose errors name the packages to install', async (t) => {
    const thin = emptyDirectory('thin');
    const ofNameServer = await thin.install('@batonmq/mqnamesrv');
    t.diagnostic(`@batonmq/mqnamesrv installs ${ofNameServer.length} third-party packages`);
    const installed = await thin.install('@batonmq/mqbroker', '@batonmq/mqcontroller');
    assert.deepEqual(
      installed.filter(({ name }) => /^@(aws|grpc|opentelemetry)/.test(name)),
      [],
    );

    const { nameServer, replica } = await clusterKeys();
    const etcd = { ...nameServer, controllerConsensus: 'etcd', controllerEtcdEndpoints: 'http://127.0.0.1:1' };
    const tiered = {
      ...(await replica()),
      enableControllerMode: false,
      tieredStorageLevel: 'NOT_IN_DISK',
      objectStoreBucket: 'batonmq',
      objectStoreEndpoint: 'http://127.0.0.1:1',
      objectStoreAccessKey: 'a',
      objectStoreSecretKey: 'b',
    };
    await assert.rejects(thin.launch('mqcontroller', etcd), /install @batonmq\/controller-etcd@99\.0\.0/);
    for (const [program, keys] of [
      ['mqnamesrv', etcd],
      ['mqnamesrv', { ...nameServer, metricsExporterType: 'LOG' }],
      ['mqbroker', tiered],
    ]) {
      const { message } = await thin.launch(program, keys).then(
        () => assert.fail(`${program} started`),
        (error) => error,
      );
      const [, spec] = /exited with 1:[^]*\(install ([^\s;]+)/.exec(message) ?? assert.fail(message);
      await thin.install(spec);
      await (
        await thin.launch(program, keys)
      )();
    }
  });

  it('has packages that compose into deployments', async () => {
    const all = emptyDirectory('all');
    fs.cpSync(join(import.meta.dirname, 'sample-apps'), all.cwd, { recursive: true });
    const manifests = await Promise.all(names.map(async (name) => (await published(name)).versions[VERSION]));
    // Only the scope points at Verdaccio.
    await all.install(...manifests.map(({ name, dist }) => (name.startsWith('@') ? name : dist.tarball)));
    await all.node('try.mjs');
  });
});
