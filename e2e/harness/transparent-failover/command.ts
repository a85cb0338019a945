import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { FloatingAddresses } from '../floating-addresses';
import type { Machines } from '../machines';
import { cacheDirectory, withTemporaryDirectory } from '../paths';
import { missingTools } from '../tools';
import { DEFAULT_CLIENTS, clients } from './applications';
import { incidents } from './incidents';
import { BROKERS, run, type Observation, type Servers } from './run';
import { tableOf } from './table';

const USAGE = `usage: npx nx transparent-failover e2e-failover -- [--json] [--incidents ${Object.keys(incidents).join(',')}]
       [--clients ${Object.keys(clients).join(',')}] [--repeat 1] [--apart 35] [--control] [--servers batonmq|java]
       [--floating]
       npx nx transparent-failover e2e-failover -- --table     what all runs have measured so far

Unmodified clients with default settings send ordered and unordered messages while incidents hit the master.
  --apart         seconds between incidents
  --control       disable the supervisor and forwarding
  --servers java  use RocketMQ's servers, for comparison
  --floating      move a failed machine's address with keepalived (deploy/keepalived)
Results accumulate in a file in e2e/.cache, so the table can combine several runs. Delete it to start over.
`;

const fileOf = (): string => join(cacheDirectory(), 'transparent-failover.jsonl');

const isServers = (name: string): name is Servers => name === 'batonmq' || name === 'java';

/** @returns the exit code: 1 when an acknowledged message is lost or out of order */
export async function transparentFailover(
  args: readonly string[],
  makeMachines: () => Machines | undefined,
): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      json: { type: 'boolean', default: false },
      incidents: { type: 'string', default: Object.keys(incidents).join(',') },
      clients: { type: 'string', default: DEFAULT_CLIENTS.join(',') },
      repeat: { type: 'string', default: '1' },
      apart: { type: 'string', default: '35' },
      servers: { type: 'string', default: 'batonmq' },
      control: { type: 'boolean', default: false },
      floating: { type: 'boolean', default: false },
      table: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  const chosen = { incidents: values.incidents.split(','), clients: values.clients.split(',') };
  const unknown = [
    ...chosen.incidents.filter((name) => incidents[name] === undefined),
    ...chosen.clients.filter((name) => clients[name] === undefined),
    ...(isServers(values.servers) ? [] : [values.servers]),
  ];
  if (values.help || unknown.length > 0) {
    process.stderr.write(`${unknown.map((name) => `there is no ${name}\n`).join('')}${USAGE}`);
    return values.help ? 0 : 2;
  }
  if (values.table) {
    process.stdout.write(tableOf(known()));
    return 0;
  }
  const machines = makeMachines();
  const missing = values.floating ? missingTools(['keepalived', 'namespaces']) : [];
  if (missing.length > 0) {
    machines?.remove();
    process.stderr.write(`--floating: this machine has no ${missing.join(', no ')}\n`);
    return 2;
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      machines?.remove();
      process.exit(130);
    });
  }
  const possible = chosen.incidents.filter((name) => {
    const can = machines !== undefined || incidents[name]?.needsMachines !== true;
    if (!can) process.stderr.write(`skipping ${name}: cannot create network namespaces\n`);
    return can;
  });
  try {
    const tell = (seen: Observation): void => {
      const line = `${JSON.stringify(seen)}\n`;
      appendFileSync(fileOf(), line);
      process.stderr.write(line);
    };
    const plan = {
      ...chosen,
      incidents: possible,
      repeat: Number(values.repeat),
      apartMs: Number(values.apart) * 1000,
      control: values.control,
      servers: values.servers as Servers,
    };
    const { observations, sums } = await withTemporaryDirectory('transparent-failover', async (directory) => {
      const floating = machines && values.floating ? new FloatingAddresses(machines, directory, BROKERS) : undefined;
      try {
        return await run({ ...plan, directory, machines: floating ?? machines }, tell);
      } finally {
        floating?.remove();
      }
    });
    process.stdout.write(values.json ? `${JSON.stringify({ observations, sums })}\n` : tableOf(observations));
    return sums.some(({ mode, lost, disordered }) => lost > 0 || (mode === 'ordered' && disordered > 0)) ? 1 : 0;
  } finally {
    machines?.remove();
  }
}

function known(): Observation[] {
  if (!existsSync(fileOf())) return [];
  const lines = readFileSync(fileOf(), 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line) as Observation);
}
