import { chmodSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { runCommand } from '../../harness/run-command';
import { TestProcess, cliOf } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';

const UNITS = join(E2E_ROOT, '../deploy/systemd');

/** A directory with the units, and with the programs where they look for them. */
function installed(directory: string): string[] {
  const bin = join(directory, 'bin');
  mkdirSync(bin);
  return readdirSync(UNITS).map((unit) => {
    const program = unit.replace(/^batonmq-(.*)\.service$/, 'mq$1');
    const cli = cliOf(program);
    writeFileSync(join(bin, program), `#!/bin/sh\nexec ${process.execPath} ${cli} "$@"\n`);
    chmodSync(join(bin, program), 0o755);
    const text = readFileSync(join(UNITS, unit), 'utf8');
    const file = join(directory, unit);
    writeFileSync(file, text.replaceAll('/opt/batonmq/bin', bin).replaceAll('/etc/batonmq', directory));
    return file;
  });
}

interopSuite('systemd units', ['systemd'], () => {
  it('pass systemd-analyze', () =>
    withTemporaryDirectory('systemd', async (directory) => {
      const units = installed(directory);
      expect(units).toHaveLength(4);
      const { code, stderr } = await runCommand('systemd-analyze', ['verify', ...units], { limitMs: 60_000 });
      // The output also covers this machine's own units.
      expect(stderr.split('\n').filter((line) => line.includes('batonmq-'))).toEqual([]);
      expect(code).toBe(0);
    }));

  it.each(readdirSync(UNITS))('make written files unreadable for other users: %s', (unit) => {
    expect(readFileSync(join(UNITS, unit), 'utf8')).toMatch(/^UMask=0027$/m);
  });

  it('start a program that writes only below its home directory', () =>
    withTemporaryDirectory('systemd', async (directory) => {
      const unit = readFileSync(
        installed(directory).find((file) => file.endsWith('namesrv.service'))!,
        'utf8',
      );
      const [command = '', ...args] = /^ExecStart=(.*)$/m.exec(unit)?.[1]?.split(' ') ?? [];
      const [port] = await freePorts(1);
      writeFileSync(join(directory, 'namesrv.conf'), `listenPort=${port}\nbindAddress=127.0.0.1\n`);
      const server = new TestProcess([command, ...args], { env: { PATH: process.env['PATH'], HOME: directory } });
      await server.prints('boot success');
      expect(await server.kill('SIGTERM')).toBe(0);
    }));
});
