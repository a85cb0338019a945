// Uses the packed tarballs from child processes, because a test runner hides whether a program exits. Needs a build.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { buildSync, transformSync } from 'esbuild';
import { ROOT, packedProject } from './packed-project.mjs';

const { directory, run, write, node } = await packedProject();
const { freePorts, startBroker } = createRequire(join(directory, 'package.json'))('batonmq');
const broker = await startBroker({ directory: join(directory, 'shared'), port: 0 });
after(async () => {
  await broker.stop();
  rmSync(directory, { recursive: true, force: true });
});

const lines = ({ stdout }) => stdout.trim().split('\n');
const script = (source) => node(write('script.mjs', transformSync(source, { loader: 'ts', target: 'node26' }).code));
const withClient = (nameServers, source) => `
  import { Consumer, Producer, PullConsumer, SimpleConsumer } from '@batonmq/client';
  const nameServers = '${nameServers}';
  ${source}`;
const roundTrip = (topic) =>
  withClient(
    broker.nameServers,
    `(async () => {
  const producer = new Producer({ nameServers });
  await producer.send({ topic: '${topic}', body: new Uint8Array(5000) });
  await producer.stop();
  for await (const { body } of new PullConsumer({ nameServers, group: '${topic}', topic: '${topic}' })) {
    console.log(String(body.length));
    break;
  }
})();`,
  );

describe('examples', () => {
  cpSync(join(ROOT, 'examples'), directory, { recursive: true, force: false });
  const example = (name) => node(`${name}.mjs`, `${name}-data`);

  it('order-service', async () => {
    const running = example('order-service');
    let output = '';
    running.child.stdout.on('data', (text) => {
      output += text;
      if (/review/.test(output) && /dead letter/.test(output) && !running.child.killed) running.child.kill('SIGTERM');
    });
    assert.deepEqual(lines(await running).sort(), [
      'dead letter: card declined',
      'order 1: rollback',
      'order 2: commit',
      'order 3: billed on attempt 2',
      'order 3: commit',
      'order 3: review requested',
      'stopped',
    ]);
  });
  it('name-server', async () =>
    assert.deepEqual(lines(await example('name-server')), ['before the switch', 'after the switch']));
  it('custom-capability, twice on the same data', async () => {
    assert.deepEqual(lines(await example('custom-capability')), ['orders: 10 cents']);
    assert.deepEqual(lines(await example('custom-capability')), ['orders: 20 cents']);
  });
});

describe('process life cycle', () => {
  const offline = async (source) => lines(await script(withClient('127.0.0.1:1', source)));

  it('a pending send keeps the process alive until it fails', async () => {
    const source = `new Producer({ nameServers, sendTimeoutMs: 300 }).send({ topic: 't', body: 'x' }).catch(({ code }) => console.log(code));`;
    assert.deepEqual(await offline(source), ['SEND_FAILED']);
  });

  it('an ignored send failure is an unhandled rejection', () =>
    assert.rejects(
      offline(`new Producer({ nameServers, sendTimeoutMs: 50 }).send({ topic: 't', body: 'x' });`),
      /SEND_FAILED/,
    ));

  for (const [type, call] of [
    ['Consumer', 'start'],
    ['PullConsumer', 'receive'],
    ['SimpleConsumer', 'receive'],
  ]) {
    it(`a ${type} without a server keeps the process alive until it is stopped`, async () => {
      const source = `const consumer = new ${type}({ nameServers, group: 'g', topic: 't' }, () => {});
        setTimeout(() => consumer.stop().then(() => console.log('stopped')), 500).unref();
        await consumer.${call}().catch(() => {});`;
      assert.deepEqual(await offline(source), ['stopped']);
    });
  }

  it('await using flushes and stops, and handler errors are visible by default', async () => {
    const { stderr } = await script(
      withClient(
        broker.nameServers,
        `
      { await using producer = new Producer({ nameServers }); void producer.send({ topic: 'using', body: 'x' }); }
      let done;
      const handled = new Promise((resolve) => (done = resolve));
      await using consumer = new Consumer({ nameServers, group: 'using', topic: 'using' }, () => { done(); throw new Error('a bug'); });
      await consumer.start();
      await handled;`,
      ),
    );
    assert.match(stderr, /HANDLER_FAILED.*a bug/);
  });

  it('a failed startBroker leaves nothing running', async () => {
    const result = await script(`import { startBroker } from 'batonmq';
      for (const options of [
        { config: { flushDiskTyp: 'SYNC_FLUSH' } },
        { port: ${broker.address.split(':')[1]}, nameServerPort: 0 },
        { nameServers: '127.0.0.1:1', controllers: '127.0.0.1:1', startTimeoutMs: 100 },
      ]) await startBroker({ directory: 'failing', port: 0, ...options }).catch(({ code }) => console.log(code));`);
    assert.deepEqual(lines(result), ['BAD_OPTION', 'ADDRESS_IN_USE', 'TIMEOUT']);
  });
});

describe('the console', () => {
  it('serves its UI from the package, compressed and under 300 KB', async () => {
    const result = await script(`import { startConsole } from '@batonmq/console';
      const { url, stop } = await startConsole({ nameServers: '${broker.nameServers}', port: 0 });
      const textAt = async (path) => (await fetch(url + path)).text();
      const assets = (await textAt('/topics')).match(/\\/assets\\/[^"]+/g);
      const [font] = (await textAt(assets.find((path) => path.endsWith('.css')))).match(/[\\w-]+\\.woff2/);
      for (const path of [...assets, '/assets/' + font]) {
        const { status, headers } = await fetch(url + path, { method: 'HEAD', headers: { 'accept-encoding': 'gzip' } });
        console.log(status + ' ' + headers.get('content-length'));
      }
      await stop();`);
    const responses = lines(result).map((line) => line.split(' ').map(Number));
    assert.deepEqual(
      responses.map(([status]) => status),
      [200, 200, 200, 200],
    );
    assert.ok(responses.reduce((sum, [, bytes]) => sum + bytes, 0) < 300_000);
  });

  it('is not loaded by servers, nor are its UI libraries installed', async () => {
    const result = await script(`import { createRequire } from 'node:module';
      const require = createRequire(import.meta.url);
      for (const name of ['batonmq', '@batonmq/mqbroker', '@batonmq/mqnamesrv']) require(name);
      console.log(String(Object.keys(require.cache).filter((file) => /fastify|@batonmq.console/.test(file)).length));`);
    assert.deepEqual([lines(result), existsSync(join(directory, 'node_modules/react'))], [['0'], false]);
  });
});

describe('platforms', () => {
  for (const [format, outfile] of [
    ['esm', 'bundle.mjs'],
    ['cjs', 'bundle.cjs'],
  ]) {
    it(`the client works in an esbuild bundle (${format})`, async () => {
      const entryPoints = [write('entry.mjs', roundTrip(format))];
      const { warnings } = buildSync({
        absWorkingDir: directory,
        entryPoints,
        bundle: true,
        minify: true,
        platform: 'node',
        format: /** @type {'cjs' | 'esm'} */ (format),
        outfile,
      });
      assert.deepEqual([warnings, lines(await node(outfile))], [[], ['5000']]);
    });
  }

  for (const [runtime, ...args] of [['bun'], ['deno', 'run', '--allow-all']]) {
    const skip =
      spawnSync(runtime, ['--version']).status !== 0 && `${runtime} is not installed; npm run verify installs it`;
    it(`the client and an embedded broker run on ${runtime}`, { skip }, async () => {
      assert.deepEqual(lines(await run(runtime, [...args, write('entry.mjs', roundTrip(runtime))])), ['5000']);
      assert.deepEqual(lines(await run(runtime, [...args, 'custom-capability.mjs', `${runtime}-data`])), [
        'orders: 10 cents',
      ]);
    });
  }

  const packages = [
    'batonmq',
    ...readdirSync(join(directory, 'node_modules/@batonmq')).map((name) => `@batonmq/${name}`),
  ];

  it('source maps point to shipped files', () => {
    const files = packages
      .map((name) => join(directory, 'node_modules', name, 'dist'))
      .flatMap((dist) => readdirSync(dist, { recursive: true }).map((file) => join(dist, file)));
    const sources = files
      .filter((file) => file.endsWith('.map'))
      .flatMap((map) => JSON.parse(readFileSync(map, 'utf8')).sources.map((source) => join(map, '..', source)));
    assert.notEqual(sources.length, 0);
    assert.deepEqual(
      sources.filter((source) => !existsSync(source)),
      [],
      'if a source was deleted, remove dist and build again',
    );
  });
});

describe('README code', () => {
  // A fragment declares what it assumes in a comment before it: <!-- context: declare const node: RaftNode; -->
  const BLOCK = /(?:<!-- context:((?:(?!-->)[^])*)-->\s*)?^```(ts|js)\n([^]*?)^```/gm;
  const readmes = lines({ stdout: execFileSync('git', ['ls-files', '*README*.md'], { cwd: ROOT, encoding: 'utf8' }) });
  const blocks = readmes.flatMap((readme) =>
    [...readFileSync(join(ROOT, readme), 'utf8').matchAll(BLOCK)].map(([, context = '', language, code], index) => ({
      file: `${readme}.${index + 1}.m${language}`,
      context,
      code,
    })),
  );

  it('type-checks', async () => {
    const files = blocks.map(({ file, context, code }) => write(file, `${context}\n${code}`));
    const compilerOptions = {
      strict: true,
      noEmit: true,
      checkJs: true,
      skipLibCheck: true,
      module: 'nodenext',
      target: 'esnext',
      lib: ['esnext'],
      types: ['node'],
    };
    write('tsconfig.json', JSON.stringify({ compilerOptions, files }));
    await node(join(ROOT, 'node_modules/typescript-7/bin/tsc')).catch(({ stdout }) => assert.fail(stdout));
  });

  // alone.test.mjs runs the first example of each package.
  for (const { file, code } of blocks.filter(
    ({ file, context }) => /^README\.md|\/client\/README\.md\.(?!1\.)/.test(file) && context === '',
  )) {
    it(`runs: ${file}`, async () => {
      const [nameServerPort, controllerPort] = await freePorts(2);
      const relocated = code
        .replaceAll('127.0.0.1:9876', broker.nameServers)
        .replace('listenPort: 9876', `listenPort: ${nameServerPort}`)
        .replace(':9878', `:${controllerPort}`)
        .replace("controllerStorePath: 'controller", `$&-${controllerPort}`)
        .replace("directory: 'data'", '$&, port: 0');
      await script(`${relocated}\nprocess.exit(0);`);
    });
  }
});
