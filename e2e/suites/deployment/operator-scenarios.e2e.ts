import { join } from 'node:path';
import { MarkedTable } from '../../harness/marked-table';
import { clusterImplementation } from '../../harness/open-cluster';
import { ScenarioRun } from './support/operators/scenario-run';
import { SCENARIOS } from './support/operators/scenarios';
import { batonServers, javaServers } from './support/operators/servers';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { allowErrorLogs } from '../../harness/jest/error-logs';
import { interopSuite } from '../../harness/jest/interop-suite';

// A deleted oldest file counts as damage until the other members have reported that they lack it too.
allowErrorLogs(/"from":0,.*corrupt range in the commit log/);

const make = clusterImplementation();
const isJava = make === 'java';

const resultOf = (lost: readonly string[]): string =>
  lost.length === 0 ? 'serves all messages' : `serves, without the ${lost.join(' and ')} messages`;

it('the compatibility page has the results (else: BATONMQ_E2E_WRITE=1)', () => {
  const rows = [
    ['scenario', 'RocketMQ 5.5.0', 'BatonMQ'],
    ...SCENARIOS.map(({ name, lost, refusal }) => [
      name,
      resultOf(lost.java),
      (refusal ? `${refusal.description}; then ` : '') + resultOf(lost.batonmq),
    ]),
  ];
  const table = new MarkedTable(join(E2E_ROOT, '../docs/evaluation/compatibility.md'), 'operator-scenarios');
  if (process.env['BATONMQ_E2E_WRITE'] === '1') table.write(rows);
  expect(table.read()).toEqual(rows);
});

interopSuite(`what operators do, on ${make}`, isJava ? ['jdk', 'maven'] : [], () => {
  it.each(SCENARIOS.map((one) => [one.name, one] as const))('%s', (_name, { steps, lost, refusal }) =>
    withTemporaryDirectory('operators', async (directory) => {
      const run = new ScenarioRun(directory, (isJava ? javaServers : batonServers)(directory));
      expect(await run.run(steps, isJava ? undefined : refusal)).toEqual(lost[make]);
    }),
  );
});
