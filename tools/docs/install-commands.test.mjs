// Until BatonMQ's names are registered, a command that fetches one would run whatever someone else publishes under it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { publicPackages } from '../release/workspace.mjs';
import { sourceFiles } from '../support/source-files.mjs';

/** A package runner takes the name of a missing command for the name of a package. */
const COMMAND_NAMES = publicPackages().flatMap(({ manifest }) => Object.keys(manifest.bin ?? {}));
const OUR_NAME = new RegExp(`[\\s"'=:](?:@batonmq/|(?:${COMMAND_NAMES.join('|')})(?=$|[\\s"'@.,)]))`);

const RUNNER = /\b(?:npx|pnpx|bunx)\s.*/;
const MANAGER =
  /\b(?:npm|pnpm|yarn|bun|deno)\s(?:.*\s)?(?:i|install|add|update|exec|x|dlx|init|create|run(?=.*npm:))\s.*/;
/** Without the `--`, npm reads the command's flags as its own. */
const LOCAL_ONLY = /^(?:npx|npm exec) --no -- /;
/** The BatonMQ packages that one tarball needs are fetched, unless their tarballs are installed with it. */
const SINGLE_TARBALL = /batonmq-[^\s*]*\.tgz/;

/** This option of pnpm names a package without fetching it. */
const PERMISSION = /--allow-build=\S+/g;

/** Splits a page into lines, inline code and shell commands, after joining those that continue on the next line. */
const fragmentsOf = (page) =>
  page
    .replace(/\\\n/g, ' ')
    .replace(/^ *```[^]*?^ *```|`[^`]+`/gm, (code) => (code.includes('```') ? code : code.replaceAll('\n', ' ')))
    .split(/[\n`;|&]| # /);

const fetchingCommandsOf = (page) =>
  fragmentsOf(page)
    .flatMap((text) => (RUNNER.exec(text) ?? MANAGER.exec(text))?.[0] ?? [])
    .filter((command) => !LOCAL_ONLY.test(command))
    .filter((command) => OUR_NAME.test(command.replace(PERMISSION, '')) || SINGLE_TARBALL.test(command));

test('no command in a page can fetch a BatonMQ package from a registry', () => {
  const found = sourceFiles()
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => {
      const page = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
      return fetchingCommandsOf(page).map((command) => `${file}: ${command}`);
    });
  assert.deepEqual(found, [], 'install ./vendor/batonmq/*.tgz, and run commands with `npx --no -- <command>`');
});

test('each way to fetch a package is recognized', () => {
  const commands = [
    'npx mqbroker -c broker.conf',
    'npx --yes batonmq@latest up',
    'npx --no mqnamesrv -c namesrv.conf',
    'npx --package=@batonmq/console mqconsole',
    'npx --no -- mqbroker && npx mqshutdown broker',
    'npm install zod "@batonmq/client"',
    'npm --global i batonmq',
    'npm install --save-dev \\\n  @batonmq/testing',
    'Run `npm install\nbatonmq` first.',
    'npm install mq@npm:batonmq',
    'npm install ./vendor/batonmq/batonmq-client-0.1.0.tgz',
    'npm exec -- mqadmin clusterList',
    'pnpm add @batonmq/client',
    'pnpm add --allow-build=batonmq batonmq',
    'pnpm dlx batonmq up',
    'yarn global add batonmq',
    'yarn dlx mqproxy',
    'bunx batonmq',
    'deno run -A npm:batonmq',
  ];
  assert.deepEqual(
    commands.filter((command) => fetchingCommandsOf(command).length === 0),
    [],
  );
});

test('local commands are accepted', () => {
  const commands = [
    'npx --no -- mqnamesrv -c namesrv.conf',
    'npm install ./vendor/batonmq/*.tgz',
    'npx jest admin/mqadmin',
    'npx nx run broker-store:simulate',
    'npm run e2e -- mqbroker',
    'Do not let `npx` download `mqbroker`.',
  ];
  assert.deepEqual(commands.flatMap(fetchingCommandsOf), []);
});
