import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster, freePorts } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { TestProcess } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';

const ALERT = 'BatonMQGroupWithoutMaster';
const RULES = join(__dirname, '../../../docs/operations/monitoring');

interopSuite('alerts with the real Prometheus', ['prometheus'], () => {
  let directory: string;
  let cluster: LocalCluster;
  let prometheus: TestProcess | undefined;
  let invoke: (path: string) => Promise<{ data: never }>;

  beforeAll(async () => {
    directory = await temporaryDirectory('alerts');
    const [controllerPort, port] = (await freePorts(2)) as [number, number];
    cluster = new LocalCluster({
      directory: join(directory, 'cluster'),
      nameServers: 1,
      brokers: 1,
      namesrvProperties: { operatorPort: String(controllerPort), operatorHost: '127.0.0.1' },
    });
    await cluster.start();
    copyFileSync(join(RULES, 'alerts.yml'), join(directory, 'alerts.yml'));
    const targets = `[{ job_name: batonmq, static_configs: [{ targets: ['127.0.0.1:${controllerPort}'] }] }]`;
    const config = `global: { scrape_interval: 1s, evaluation_interval: 1s }
rule_files: [alerts.yml]
scrape_configs: ${targets}
`;
    writeFileSync(join(directory, 'prometheus.yml'), config);
    const flags = [
      '--config.file=prometheus.yml',
      '--storage.tsdb.path=data',
      `--web.listen-address=127.0.0.1:${port}`,
    ];
    prometheus = new TestProcess(['prometheus', ...flags], { cwd: directory });
    invoke = async (path) => (await (await fetch(`http://127.0.0.1:${port}/api/v1/${path}`)).json()) as never;
  });

  afterAll(async () => {
    await prometheus?.kill();
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  });

  const firing = async (): Promise<string[]> => {
    const { alerts } = (await invoke('alerts')).data as { alerts: { state: string; labels: { alertname: string } }[] };
    return alerts.filter(({ state }) => state === 'firing').map(({ labels }) => labels.alertname);
  };

  it('pass their rule tests', () =>
    mustRun('promtool', ['test', 'rules', 'alerts.test.yml'], { cwd: RULES, limitMs: 60_000 }));

  it('one fires when a group has lost its master, and is resolved when it has one again', async () => {
    await eventually(60_000, 'a scrape with a master', async () => {
      const { result } = (await invoke('query?query=batonmq_group_has_master')).data as {
        result: { value: string[] }[];
      };
      return result[0]?.value[1] === '1';
    });
    expect(await firing()).toEqual([]);
    const { name } = await cluster.masterNode();
    await cluster.kill(name);
    await eventually(60_000, 'the alert', async () => (await firing()).includes(ALERT));
    await cluster.restart(name);
    await eventually(60_000, 'its end', async () => !(await firing()).includes(ALERT));
  });
});
