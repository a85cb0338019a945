// Compiles src/proto/*.proto with protobufjs-cli into src/proto/messaging.gen.ts: a JSON descriptor in a TypeScript
// file, so that the same source runs under jest, tsc and in the published package, and a type for each message. Usage:
// npm run generate
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const at = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const pbjs = createRequire(import.meta.url).resolve('protobufjs-cli/bin/pbjs');
const json = execFileSync(process.execPath, [pbjs, '-t', 'json', at('src/proto/messaging.proto')], {
  encoding: 'utf8',
});
const descriptor = JSON.parse(json, (key, value) => (key === 'protoName' ? undefined : value));
const { Duration, Timestamp } = descriptor.nested.google.nested.protobuf.nested;
const own = descriptor.nested.apache.nested.rocketmq.nested.v2.nested;

const SCALARS = {
  string: 'string',
  bytes: 'Buffer',
  bool: 'boolean',
  int32: 'number',
  float: 'number',
  int64: 'Int64',
};
const types = { Duration, Timestamp, ...own };

function typeOf(field, within) {
  const name = field.type.split('.').at(-1);
  const type = SCALARS[name] ?? ((within.nested?.[name] ?? types[name]).values ? 'number' : name);
  if (field.keyType) return { type: `Readonly<Record<string, ${type}>>`, absent: false };
  if (field.rule === 'repeated') return { type: `readonly ${type}[]`, absent: false };
  const inOneof = Object.values(within.oneofs ?? {}).some(({ oneof }) => oneof.includes(field.name));
  return { type, absent: inOneof || !(name in SCALARS || type === 'number') };
}

function declare(name, one) {
  if (one.values) {
    const values = Object.entries(one.values).map(([key, value]) => `  ${key}: ${value},\n`);
    return `export const ${name} = {\n${values.join('')}} as const;\n`;
  }
  if (one.methods) return '';
  const lines = Object.entries(one.fields).map(([key, field]) => {
    const { type, absent } = typeOf({ ...field, name: key }, one);
    return absent ? `  readonly ${key}?: ${type} | null;\n` : `  readonly ${key}: ${type};\n`;
  });
  return `export interface ${name} {\n${lines.join('')}}\n`;
}

const text = `// Made from messaging.proto and values.proto by scripts/generate-proto.mjs (npm run generate). Not for editing.
// oxfmt-ignore
export const messagingDescriptor = ${JSON.stringify(descriptor)};

/** Decoded as an object; a number is also accepted for encoding. */
export type Int64 = number | { toNumber(): number };

${Object.entries(types)
  .map(([name, one]) => declare(name, one))
  .filter((text) => text !== '')
  .join('\n')}`;
writeFileSync(at('src/proto/messaging.gen.ts'), text);
