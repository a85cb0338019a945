// Compares the work per message with baseline.json; see "Cost checks" in tools/bench/README.md. REWRITE=1 records
// the present costs.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '@batonmq/host';
import { isDeep } from '../../support/depth';
import type { Clients } from './clients';
import { KIB, countBuiltIns, noCosts, type Costs } from './cost-meter';
import { WORKLOADS, costsOf, type WorkloadName } from './workloads';

const FILE = join(__dirname, 'baseline.json');
const baseline = JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, Partial<Costs>>;
const names = Object.keys(WORKLOADS) as WorkloadName[];

/** Allows for background work. One more call per message, or one more copy of the body, adds 1. */
const TOLERANCE = 0.25;

/** Almost every change moves the number of function calls, so it is only reported. */
const functionCalls: string[] = [];
afterAll(() => {
  if (isDeep) process.stdout.write(`Function calls per message:\n${functionCalls.join('\n')}\n`);
});

/** A lower cost differs too. Otherwise a gain could be lost again unnoticed, or the meter could miss calls. */
function differences(name: WorkloadName, costs: Costs): Partial<Costs> {
  const differs = ([cost, found]: [string, number]): boolean => {
    const recorded = baseline[name]?.[cost as keyof Costs] ?? 0;
    return cost !== 'functionCalls' && Math.abs(found - recorded) > TOLERANCE;
  };
  return Object.fromEntries(
    Object.entries(costs)
      .filter(differs)
      .map(([cost, found]) => [cost, Number(found.toFixed(2))]),
  );
}

it.each(names)('%s: has the recorded costs', async (name) => {
  const costs = await costsOf(name);
  functionCalls.push(`${costs.functionCalls.toFixed(0).padStart(8)}  ${name}`);
  const found = { ...baseline[name], ...differences(name, costs) };
  if (process.env['REWRITE'] === '1') {
    writeFileSync(FILE, `${JSON.stringify(Object.assign(baseline, { [name]: found }), null, 2)}\n`);
  }
  expect(found).toEqual(baseline[name]);
});

it.each<[string, (body: Buffer) => unknown]>([
  ['new Uint8Array', (body) => new Uint8Array(body)],
  ['Uint8Array.set', (body) => new Uint8Array(KIB).set(body)],
  ['Uint8Array.slice', (body) => Uint8Array.prototype.slice.call(body)],
  ['Buffer.copyBytesFrom', (body) => Buffer.copyBytesFrom(body)],
  ['Buffer.fill', (body) => Buffer.allocUnsafe(KIB).fill(body)],
])('the meter counts a copy by %s', (_, copy) => {
  const costs = noCosts();
  const body = Buffer.alloc(KIB);
  const restore = countBuiltIns(costs);
  copy(body);
  restore();
  expect(costs.copiedBytes).toBe(KIB);
});

it('the baseline has only these workloads', () => expect(Object.keys(baseline).sort()).toEqual([...names].sort()));

describe.each(['master', 'slave'] as const)('injected on the %s', (role) => {
  const body = Buffer.alloc(KIB);

  /** Adds work to each message. The workload sends one at a time, so each write to the log has one. */
  const injecting = (work: (host: Host) => unknown) => (clients: Clients) => {
    const { brokers, master } = clients.meter.cluster;
    const broker = brokers.find((one) => (one === master) === (role === 'master'))?.service;
    broker?.store.log.onAppended(() => work(broker.core.host));
  };

  it.each<[string, (host: Host) => unknown, keyof Costs]>([
    ['checksum', (host) => host.checksums.crc32(body.subarray(0, 8)), 'checksums'],
    ['copy of the body', () => Buffer.from(body), 'copiedBytes'],
    ['system call', (host) => host.files.stat('/store'), 'otherFileCalls'],
    ['log line', (host) => host.log.info({}, 'appended'), 'otherSystemCalls'],
  ])('one more %s per message fails the check', async (_, work, cost) => {
    expect(differences('replicated send', await costsOf('replicated send', injecting(work)))).toHaveProperty(cost);
  });
});
