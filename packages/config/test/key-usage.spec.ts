import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  brokerConfig,
  controllerConfig,
  namesrvConfig,
  remotingClientConfig,
  remotingServerConfig,
  type AnySchema,
} from '../src';

const PACKAGES = join(__dirname, '..', '..');

/** Packages unrelated to each schema's service. Their identifiers may match key names by accident. */
const ELSEWHERE: Readonly<Record<string, RegExp>> = {
  broker: /proxy|controller|namesrv|client|mqadmin|testing|batonmq|raft/,
  controller: /proxy|broker|client|mqadmin|testing|batonmq|capabilities/,
  namesrv: /proxy|broker|client|mqadmin|testing|batonmq|raft/,
};

/** The source of a package, without comments and without the key definitions. */
function sourceOf(name: string): string {
  const source = join(PACKAGES, name, 'src');
  if (!existsSync(source)) return '';
  const files = readdirSync(source, { recursive: true })
    .map((file) => join(source, String(file)))
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.spec.ts') && !/keys[\\/]/.test(file));
  return files.map((file) => readFileSync(file, 'utf8').replace(/\/\*[^]*?\*\/|\/\/.*/g, '')).join('\n');
}

/**
 * Names that the code reads: `config.key`, `{ key } = config`, `(config, 'key')`. Interface members and object literals
 * do not count, since unrelated fields can share a key's name.
 */
function namesRead(text: string): Set<string> {
  const read = new Set([...text.matchAll(/\.(\w+)|'(\w+)'/g)].map(([, member, quoted]) => member ?? quoted ?? ''));
  for (const [, pattern = ''] of text.matchAll(/\{((?:[^{}]|\{\})*)\}\s*(?::[^=;)]*)?(?:=[^>]|\)\s*(?::|=>))/g)) {
    for (const [name] of pattern.matchAll(/\w+/g)) read.add(name);
  }
  return read;
}

const sources = readdirSync(PACKAGES, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => {
    const text = sourceOf(name);
    return { name, text, read: [...namesRead(text)] };
  });

/** The names that are read by the packages that do not match `excluded`. */
function namesReadOutside(excluded = /^$/): Set<string> {
  return new Set(sources.filter(({ name }) => !excluded.test(name)).flatMap(({ read }) => read));
}

// A key has an effect only if some code reads it. A silently unused security key would leave a broker unprotected.
describe('keys', () => {
  const text = sources.map((source) => source.text).join('\n');
  const readSomewhere = namesReadOutside();
  const schemas: readonly AnySchema[] = [
    brokerConfig,
    controllerConfig,
    namesrvConfig,
    remotingClientConfig,
    remotingServerConfig,
  ];

  it.each(schemas.map((schema) => [schema.name, schema] as const))(
    'of %s are used or marked as having no effect',
    (name, { keys }) => {
      const read = namesReadOutside(ELSEWHERE[name]);
      const silent = Object.entries(keys).filter(
        ([key, spec]) => (spec.accepted ?? spec.remedy) === undefined && !read.has(key),
      );
      expect(silent.map(([key]) => key)).toEqual([]);
    },
  );

  it('that are read do not claim to be without effect', () => {
    const marked = schemas.flatMap(({ keys }) => Object.keys(keys).filter((key) => keys[key]?.accepted !== undefined));
    // The tools read these two from the configuration of a Java broker, where they do have an effect.
    const ofJavaBrokers = ['authenticationMetadataProvider', 'authorizationMetadataProvider'];
    expect(marked.filter((key) => readSomewhere.has(key))).toEqual(ofJavaBrokers);
  });

  it('of a consumer group are used, except those that RocketMQ only stores', () => {
    const [, members = ''] = /interface SubscriptionGroup \{([^}]*)\}/.exec(text) ?? [];
    const names = [...members.matchAll(/readonly (\w+):/g)].map(([, name = '']) => name);
    expect(names).toContain('consumeBroadcastEnable');
    // mqadmin prints every setting, which does not give it an effect.
    const read = namesReadOutside(/mqadmin/);
    expect(names.filter((name) => !read.has(name))).toEqual(['consumeFromMinEnable', 'consumeTimeoutMinute']);
  });
});
