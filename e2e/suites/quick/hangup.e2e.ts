import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, startAll } from '../../harness/deployment';
import { withTemporaryDirectory } from '../../harness/paths';
import { TestProcess, cliOf } from '../../harness/test-process';

const LIMIT_MS = 30_000;
const hasTerminal = process.platform === 'linux' && spawnSync('script', ['--version']).status === 0;
if (!hasTerminal) process.stderr.write('e2e: the closed terminal is skipped, it needs Linux and script(1)\n');

const childOf = (pid: number | undefined): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));

it('a name server, a controller and a broker keep serving after SIGHUP', () =>
  withTemporaryDirectory('sighup', async (directory) => {
    const deployment = new Deployment(directory);
    try {
      const nameServers = (await deployment.nameServers(1, 0)).names[0]?.address ?? '';
      const { controllers } = await deployment.controllers(1);
      const [broker] = await deployment.brokers(1, nameServers, controllers);
      await startAll(deployment.processes);
      for (const { pid } of deployment.processes) process.kill(pid as number, 'SIGHUP');
      const admin = deployment.admin(nameServers, controllers);
      await groupWhen(admin, 'there is a master', inSync(1));
      await eventually(LIMIT_MS, 'a topic', () => admin.createTopic(broker?.address ?? '', 'T', 1).then(() => true));
      for (const { pid } of deployment.processes) expect(process.kill(pid as number, 0)).toBe(true);
    } finally {
      await deployment.stop();
    }
  }));

(hasTerminal ? it : it.skip)('the supervisor restarts and cleanly stops a broker after their terminal has closed', () =>
  withTemporaryDirectory('terminal', async (directory) => {
    const deployment = new Deployment(directory);
    const { names, controllers } = await deployment.nameServers(1, 1);
    const nameServers = names[0]?.address ?? '';
    await startAll(names);
    const [port] = await freePorts(1, [-2, 0, 1]);
    const properties = {
      listenPort: port,
      bindAddress: '127.0.0.1',
      brokerIP1: '127.0.0.1',
      storePathRootDir: directory,
      enableControllerMode: true,
      controllerAddr: controllers,
      namesrvAddr: nameServers,
      keepAddress: true,
    };
    const flags = Object.entries(properties).map(([key, value]) => `--property '${key}=${value}'`);
    const command = `exec '${process.execPath}' '${cliOf('mqbroker')}' ${flags.join(' ')}`;
    const terminal = new TestProcess(['script', '-qc', command, '/dev/null'], { hasInput: true });
    const supervisor = await eventually(LIMIT_MS, 'the supervisor', () => childOf(terminal.pid) || undefined);
    // A new connection per attempt: one opened during the restart stays with the supervisor, which creates no topics.
    const admin = () => deployment.admin(nameServers, controllers);
    const create = (topic: string) =>
      eventually(LIMIT_MS, `topic ${topic}`, () =>
        admin()
          .createTopic(`127.0.0.1:${port}`, topic, 1)
          .then(() => true),
      );
    try {
      await terminal.prints('boot success');
      const broker = childOf(supervisor);
      await terminal.kill();
      process.kill(-supervisor, 'SIGHUP');
      await create('AfterHangup');
      expect(childOf(supervisor)).toBe(broker);
      // The supervisor logs the crash, and the new broker its startup, to the closed terminal.
      process.kill(broker, 'SIGKILL');
      await create('AfterRestart');
      expect(existsSync(join(directory, 'abort'))).toBe(true);
      process.kill(supervisor, 'SIGTERM');
      await eventually(LIMIT_MS, 'the store is closed', () => !existsSync(join(directory, 'abort')));
    } finally {
      terminal.signal('SIGKILL');
      spawnSync('sh', ['-c', `kill -9 -${supervisor}`]);
      await deployment.stop();
    }
  }),
);
