import { createRequire } from 'node:module';
import { parseArgs } from 'node:util';

const { ACK_RULES, search } = createRequire(import.meta.url)('../dist/search/search.js');

const USAGE = `usage: npx nx search simulation -- [--replicas N] [--faults N] [--sends N] [--unclean] [--rule NAME]

Checks the election and replication rules in every state that a replica group can reach (docs/internals/replication.md).
Without --replicas, it runs the bounds that the page lists, which takes a quarter of an hour.

  --replicas N  2 or 3
  --faults N    default 2
  --sends N     default 1
  --unclean     with enableElectUncleanMaster=true
  --rule NAME   only one of: ${Object.keys(ACK_RULES).join('; ')}`;

const PUBLISHED_BOUNDS = [
  { replicas: 2, faults: 3, sends: 1 },
  { replicas: 3, faults: 2, sends: 1 },
  { replicas: 2, faults: 2, sends: 1, unclean: true },
  { replicas: 3, faults: 1, sends: 1, unclean: true },
];

const text = { type: 'string' };
const { values } = parseArgs({
  options: {
    replicas: text,
    faults: text,
    sends: text,
    rule: text,
    unclean: { type: 'boolean' },
    help: { type: 'boolean' },
  },
});
const given = {
  replicas: Number(values.replicas ?? 2),
  faults: Number(values.faults ?? 2),
  sends: Number(values.sends ?? 1),
};
const rules = Object.entries(ACK_RULES).filter(([name]) => name === (values.rule ?? name));
const lacksReplicas = values.replicas === undefined && (values.faults ?? values.sends ?? values.unclean) !== undefined;
if (values.help || rules.length === 0 || lacksReplicas || !Object.values(given).every((one) => /^\d$/.test(one))) {
  console.log(USAGE);
  process.exit(values.help ? 0 : 2);
}

for (const bounds of values.replicas === undefined ? PUBLISHED_BOUNDS : [{ ...given, unclean: values.unclean }]) {
  for (const [name, rule] of rules) {
    const before = process.cpuUsage();
    const { states, violation, trace = [] } = search({ ...bounds, rule });
    const seconds = Math.round(process.cpuUsage(before).user / 1e6);
    const limits = `${bounds.replicas} replicas, ${bounds.faults} faults, ${bounds.sends} sends, ${bounds.unclean ? 'unclean, ' : ''}${name}`;
    console.log(`${limits}: ${states.toLocaleString('en')} states in ${seconds} CPU seconds: ${violation ?? 'ok'}`);
    for (const line of trace) console.log(`  ${line}`);
    if (violation !== undefined) process.exitCode = 1;
  }
}
