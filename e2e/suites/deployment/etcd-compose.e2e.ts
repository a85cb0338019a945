import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { Sandbox } from '../../harness/sandbox';
import { interopSuite } from '../../harness/jest/interop-suite';

const ROOT = join(E2E_ROOT, '..');
const COMPOSE = join(ROOT, 'deploy/compose');

interface Service {
  readonly command: string;
  readonly environment?: Readonly<Record<string, string>>;
}

// The images need a registry. This runs the file's commands instead, with the distribution and the installed etcd.
interopSuite('compose-etcd.yaml', ['namespaces', 'etcd', 'etcdctl'], () => {
  it('puts the embedded controllers of the distribution on etcd', () =>
    withTemporaryDirectory('etcd-compose', async (directory) => {
      const build = [join(ROOT, 'tools/distribution/build.mjs'), '--out', directory, '--skip-packages'];
      await mustRun(process.execPath, build, { limitMs: 60_000 });
      const file = readFileSync(join(COMPOSE, 'compose-etcd.yaml'), 'utf8');
      const { services } = parse(file, { merge: true }) as { services: Record<string, Service> };
      const addresses = new Map(Object.keys(services).map((name, at) => [name, `127.0.1.${at + 1}`]));
      writeFileSync(join(directory, 'hosts'), [...addresses].map(([name, ip]) => `${ip} ${name}\n`).join(''));
      const sandbox = await Sandbox.open(directory);
      try {
        expect(await sandbox.run('mount --bind hosts /etc/hosts')).toMatchObject({ code: 0 });
        for (const [name, { command, environment = {} }] of Object.entries(services)) {
          // Each service gets its own address and directory in place of a container.
          const ip = addresses.get(name) as string;
          const variables = Object.entries(environment).map(([key, value]) => `${key}=${value}`);
          const own = [`bindAddress=${ip}`, 'operatorPort=0', `kvConfigPath=${directory}/${name}.json`];
          const line = command.startsWith('mqnamesrv')
            ? `batonmq/bin/${command.replace('/conf/', `${COMPOSE}/conf/`)} --property ${own.join(' --property ')}`
            : `${variables.join(' ').replaceAll('0.0.0.0', ip).replace('=/data', `=${name}`)} etcd`;
          await sandbox.run(`${line} >${name}.log 2>&1 &`);
        }
        await eventually(60_000, 'a controller is active', async () => {
          const { stdout, stderr } = await sandbox.run('batonmq/bin/mqadmin getControllerMetaData -a namesrv-0:9877');
          expect(stdout + stderr).toMatch(/#Consensus\tetcd/);
          return true;
        });
        const { stdout } = await sandbox.run('etcdctl --endpoints=etcd-0:2379 get /batonmq/controllers/leader');
        expect(stdout).toMatch(/"address":"namesrv-\d:9877"/);
      } finally {
        await sandbox.close();
      }
    }));
});
