// Makes the files every package has: node tools/build/new-package.mjs <folder> <type> [@batonmq dependencies...]
// Existing files are only formatted, so it also adds what an older package lacks.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';

const [folder, type, ...named] = process.argv.slice(2);
if (!folder || !/^(ground|engine|service|capability|runtime|app|testkit|world)$/.test(type ?? '')) {
  console.error(
    'usage: node tools/build/new-package.mjs <folder> <ground|engine|service|capability|runtime|app|testkit|world> [dependency folders...]',
  );
  process.exit(2);
}
/** A capability depends on the broker core and declares configuration keys. */
const dependencies = [...new Set([...(type === 'capability' ? ['config', 'broker'] : []), ...named])];
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const root = `packages/${folder}`;
const write = (name, content) => {
  const file = `${root}/${name}`;
  if (existsSync(file)) return;
  mkdirSync(file.slice(0, file.lastIndexOf('/')), { recursive: true });
  writeFileSync(file, typeof content === 'string' ? content : `${JSON.stringify(content, null, 2)}\n`);
};
const isApp = type === 'app';
write('package.json', {
  name: isApp && folder === 'batonmq' ? 'batonmq' : `@batonmq/${folder}`,
  version,
  description: '',
  license: 'Apache-2.0',
  type: 'commonjs',
  main: './dist/index.js',
  types: './dist/index.d.ts',
  ...(isApp ? { bin: { [folder]: './dist/cli.js' } } : {}),
  exports: {
    '.': { '@batonmq/source': './src/index.ts', types: './dist/index.d.ts', default: './dist/index.js' },
    './package.json': './package.json',
  },
  files: ['dist', 'src', '!**/*.spec.ts', '!**/*.tsbuildinfo'],
  engines: { node: '>=26' },
  scripts: {
    build: 'node ../../tools/build/tsc.mjs build .',
    lint: 'node ../../tools/lint/lint.mjs .',
    test: 'cross-env BATONMQ_SPECS=short jest --passWithNoTests',
  },
  dependencies: Object.fromEntries(dependencies.map((name) => [`@batonmq/${name}`, version])),
  publishConfig: { access: 'public' },
  // The script `build` would replace the target that Nx infers, and with it the inputs and outputs for the cache.
  nx: { tags: [`type:${type}`], includedScripts: ['lint', 'test'] },
});
write('tsconfig.json', {
  extends: '../../tsconfig.base.json',
  files: [],
  include: [],
  references: [{ path: './tsconfig.lib.json' }, { path: './tsconfig.spec.json' }],
});
write('tsconfig.lib.json', {
  extends: '../../tsconfig.base.json',
  compilerOptions: { rootDir: 'src', outDir: 'dist', tsBuildInfoFile: 'dist/tsconfig.lib.tsbuildinfo' },
  include: ['src/**/*.ts'],
  exclude: ['src/**/*.spec.ts'],
  references: dependencies.map((name) => ({ path: `../${name}/tsconfig.lib.json` })),
});
write('tsconfig.spec.json', {
  extends: '../../tsconfig.base.json',
  compilerOptions: { outDir: 'out-tsc/spec', types: ['node', 'jest'] },
  include: ['src/**/*.spec.ts', 'test/**/*.ts'],
  references: [{ path: './tsconfig.lib.json' }],
});
write(
  'jest.config.cjs',
  `module.exports = { ...require('../../jest.preset.cjs'), displayName: '${folder}', rootDir: __dirname };\n`,
);
const name = folder.replace(/-(.)/g, (_, letter) => letter.toUpperCase());
/** The lint rejects a dependency that nothing imports. */
const placeholders = (folders) => folders.map((one) => `import type {} from '@batonmq/${one}';\n`).join('');
if (type === 'capability') {
  write(
    'src/index.ts',
    `import { capability } from '@batonmq/broker';
import { schema } from '@batonmq/config';
${placeholders(named)}
/** Configuration keys of this capability. Use \`part\` to select existing RocketMQ keys. */
const keys = schema('${folder}', {});

/** Registers request handlers, put hooks and replicated tables with the core. Returns lifecycle hooks. */
export const ${name} = capability(keys, ({ host }) => ({
  lead: (epoch) => host.log.info({ epoch }, '${folder} started on the master'),
}));
`,
  );
  console.log('A feature needs a package only if it has dependencies of its own, as broker-tiered has.');
  console.log('packages/broker/src/capabilities/README.md says where the others go, and shows all that one can do.');
} else {
  write('src/index.ts', `${placeholders(named)}\nexport {};\n`);
}
write('README.md', `# @batonmq/${folder}\n`);
write('LICENSE', readFileSync('LICENSE', 'utf8'));
execFileSync(process.execPath, ['node_modules/oxfmt/bin/oxfmt', root]);
console.log('Run `npm install`, and list the package in packages/README.md.');
