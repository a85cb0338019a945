import { join } from 'node:path';
import { BrokerPairs, type BrokerPair, type BrokerVariant } from './support/broker-pairs';
import { startAll, type ServerProcess } from '../../harness/deployment';
import { javaNameServer } from '../../harness/java-member';
import { MarkedTable } from '../../harness/marked-table';
import { E2E_ROOT } from '../../harness/paths';
import { onGuideDefaults } from '../../harness/ready-deployment';
import { interopSuite } from '../../harness/jest/interop-suite';

const WORKS = 'works';
const FAILS_OVER = 'works, fails over';
const OFFLINE = 'does not go online';

const NAME_SERVERS = {
  old: 'RocketMQ 4.9.7',
  oldAndController: 'RocketMQ 4.9.7, with BatonMQ’s controller',
  oursOn: 'BatonMQ, controller on',
  oursOff: 'BatonMQ, controller off',
  javaOn: 'RocketMQ 5.4.0, controller on',
  javaOff: 'RocketMQ 5.4.0, controller off',
} as const;
type Column = keyof typeof NAME_SERVERS;
const COLUMNS = Object.keys(NAME_SERVERS) as Column[];

const BROKERS = {
  'RocketMQ 4.9.7': { by: 'server-4.9.7', controllerMode: false },
  'BatonMQ, controller mode on': { by: 'batonmq', controllerMode: true },
  'RocketMQ 5.4.0, controller mode on': { by: 'server-5.4.0', controllerMode: true },
  'BatonMQ, controller mode off': { by: 'batonmq', controllerMode: false },
  'RocketMQ 5.4.0, controller mode off': { by: 'server-5.4.0', controllerMode: false },
} as const satisfies Record<string, BrokerVariant>;
type Row = keyof typeof BROKERS;
const ROWS = Object.keys(BROKERS) as Row[];

/** What RocketMQ's guide promises (controller.md 13.1). */
function promised(row: Row, column: Column): string {
  if (!BROKERS[row].controllerMode) return WORKS;
  return ['old', 'oursOff', 'javaOff'].includes(column) ? OFFLINE : FAILS_OVER;
}

interopSuite('the compatibility matrix', ['jdk', 'maven'], () => {
  const page = new MarkedTable(join(E2E_ROOT, '..', 'docs/deployment/controller-mode.md'), 'matrix');

  it(
    'G22: every combination of broker and name server behaves as documented',
    onGuideDefaults(async (deployment, directory) => {
      const pairs = new BrokerPairs(deployment, directory);
      const old = await javaNameServer(join(directory, 'java-old'), { artifacts: 'server-4.9.7' });
      const javaOn = await javaNameServer(join(directory, 'java-on'), { withController: true });
      const javaOff = await javaNameServer(join(directory, 'java-off'));
      const ours = await deployment.nameServers(1, 1);
      const [oursOn] = ours.names as [ServerProcess];
      const [oursOff] = (await deployment.nameServers(1, 0)).names as [ServerProcess];
      const alone = await deployment.controllers(1);
      const at: Record<Column, string> = {
        old: old.address,
        oldAndController: old.address,
        oursOn: oursOn.address,
        oursOff: oursOff.address,
        javaOn: javaOn.address,
        javaOff: javaOff.address,
      };
      const seen = new Map<string, string>();
      const see = (row: Row, columns: readonly Column[], what: string): void => {
        for (const column of columns) seen.set(`${row} / ${column}`, what);
      };
      try {
        for (const { server } of [old, javaOn, javaOff]) server.start();
        await startAll([oursOn, oursOff]);

        // One row at a time: all at once would need thirty processes.
        for (const row of ROWS) {
          const make = BROKERS[row];
          if (!make.controllerMode) {
            const pair = await pairs.make(make, [...new Set(Object.values(at))]);
            void pair.first.start();
            await pair.second.start();
            await pairs.serves(pair);
            see(row, COLUMNS, WORKS);
            await pairs.losesMaster(pair);
            if (await pairs.hasMaster(pair)) see(row, COLUMNS, FAILS_OVER);
            await pair.second.kill();
            continue;
          }
          const failsOver = async (column: Column, pair: BrokerPair): Promise<void> => {
            await pairs.serves(pair);
            await pair.second.start();
            await pairs.inSync(pair);
            see(row, [column], WORKS);
            await pairs.losesMaster(pair);
            await pairs.serves(pair);
            see(row, [column], FAILS_OVER);
            await pair.second.kill();
          };
          // Its controller comes later: until then it is a broker in controller mode at name servers without one.
          const waiting = await pairs.make(make, [at.old, at.oursOff, at.javaOff], alone.controllers);
          void waiting.first.start();
          for (const [column, controllers] of [
            ['oursOn', ours.controllers] as const,
            ['javaOn', javaOn.controllers] as const,
          ]) {
            const pair = await pairs.make(make, [at[column]], controllers);
            void pair.first.start();
            await failsOver(column, pair);
          }
          for (const column of ['old', 'oursOff', 'javaOff'] as const) {
            if (Object.keys(await pairs.members(waiting, at[column])).length === 0) see(row, [column], OFFLINE);
          }
          await startAll(alone.processes);
          await failsOver('oldAndController', waiting);
          for (const part of alone.processes) await part.kill();
        }
      } finally {
        await pairs.stop();
        await Promise.all([old, javaOn, javaOff].map(({ server }) => server.kill()));
      }
      const table = (cell: (row: Row, column: Column) => string): string[][] => [
        ['brokers \\ name servers', ...Object.values(NAME_SERVERS)],
        ...ROWS.map((row) => [row, ...COLUMNS.map((column) => cell(row, column))]),
      ];
      const found = table((row, column) => seen.get(`${row} / ${column}`) ?? 'does not work');
      if (process.env['BATONMQ_E2E_WRITE'] === '1') page.write(found);
      expect(found).toEqual(table(promised));
      expect(page.read()).toEqual(found);
    }),
  );
});
