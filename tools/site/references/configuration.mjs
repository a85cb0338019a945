import { schemasOf } from '../../../packages/launcher/dist/read-properties.js';
import { program as broker } from '@batonmq/mqbroker';
import { program as container } from '@batonmq/mqbrokercontainer';
import { program as controller } from '@batonmq/mqcontroller';
import { program as namesrv } from '@batonmq/mqnamesrv';
import { program as proxy } from '@batonmq/mqproxy';
import { COMMON_KEYS } from './common-keys.mjs';
import { code, page, plain, sentence, table } from './markdown.mjs';

/** Every key that a server accepts, from the schemas with which it reads its configuration. */
export function configurationReference() {
  const keys = definitionsOf([broker, container, controller, namesrv, proxy]);
  const effective = keys.filter(({ spec }) => spec.accepted === undefined);
  const ownedBy = (...names) => effective.filter(({ programs }) => names.includes(programs.join()));
  const sections = {
    Broker: ownedBy('mqbroker'),
    'Broker container': ownedBy('mqbrokercontainer'),
    Controller: ownedBy('mqcontroller', 'mqcontroller,mqnamesrv'),
    'Name server': ownedBy('mqnamesrv'),
    Proxy: ownedBy('mqproxy'),
  };
  const owned = new Set(Object.values(sections).flat());
  sections['Several servers'] = effective.filter((key) => !owned.has(key));

  return page(
    '# Configuration keys',
    'Generated from the schemas of the servers. [Configuration sources](/deployment/configuration.html) describes files, flags and precedence.',
    '## Keys that most operators set',
    Object.entries(COMMON_KEYS).map(([purpose, rows]) => [`**${purpose}**`, commonKeysTable(rows, effective)]),
    Object.entries(sections).map(([title, members]) => [`## ${title}`, members.map(describe)]),
    '## Keys without effect',
    "These keys are accepted and validated, so that RocketMQ's configuration files can be reused.",
    table(
      ['Key', 'Server', 'Reason'],
      keys
        .filter(({ spec }) => spec.accepted !== undefined)
        .map(({ name, programs, spec }) => [code(name), programs.join(', '), plain(spec.reason ?? '')]),
    ),
  );
}

/** @throws if a key does not exist, or has no effect */
function commonKeysTable(adviceByName, keys) {
  const rows = Object.entries(adviceByName).map(([name, advice]) => {
    const definitions = keys.filter((key) => key.name === name);
    const { spec } = definitions.find(({ programs }) => programs.includes('mqbroker')) ?? definitions[0] ?? {};
    if (spec === undefined) throw new Error(`expected a key of a server in common-keys.mjs, found ${name}`);
    return [`[${name}](#${name.toLowerCase().replaceAll('.', '')})`, advice, defaultOf(spec)];
  });
  return table(['Key', 'Meaning', 'Default'], rows);
}

/** Servers that define a key identically share one entry. */
function definitionsOf(programs) {
  const definitions = new Map();
  for (const program of programs) {
    // As in readConfig, the first schema that has a key defines it.
    const schemas = schemasOf(program).toReversed();
    for (const [name, spec] of new Map(schemas.flatMap(({ keys }) => Object.entries(keys)))) {
      const id = JSON.stringify([name, spec]);
      const { programs: others = [] } = definitions.get(id) ?? {};
      definitions.set(id, { name, spec, programs: [...others, program.name] });
    }
  }
  return [...definitions.values()].sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

function describe({ name, spec, programs }) {
  const facts = [
    `**Default:** ${defaultOf(spec)}`,
    `**Type:** ${plain([spec.kind, spec.unit].filter(Boolean).join(', '))}`,
    programs.length > 1 && `**Read by:** ${programs.join(', ')}`,
    spec.fileOnly && 'cannot be changed by a request',
  ];
  return [`### ${name}`, `${sentence(spec.doc)}<br>${facts.filter(Boolean).join(' · ')}`];
}

function defaultOf({ defaultText, fallback }) {
  if (defaultText !== undefined) return defaultText;
  if (typeof fallback === 'function') return 'depends on the machine';
  if (fallback === undefined) return 'none';
  return fallback === '' ? 'empty' : code(fallback);
}
