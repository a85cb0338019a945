import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { Sandbox } from '../../harness/sandbox';
import { interopSuite } from '../../harness/jest/interop-suite';

const ROOT = join(E2E_ROOT, '..');
const PAGE = readFileSync(join(ROOT, 'docs/deployment/distribution.md'), 'utf8');
const commandsOf = (heading: string): string => PAGE.split(`## ${heading}\n`)[1]!.split(/```(?:sh)?\n/)[1]!;
const SEND = 'sh bin/mqadmin sendMessage -t Orders -p';
const READ = 'sh bin/mqadmin printMsg -t Orders';

interopSuite('the unpacked distribution', ['namespaces', 'script'], () => {
  let directory: string;
  let home: string;
  let sandbox: Sandbox;

  const until = (command: string, expected: RegExp): Promise<RegExpExecArray> =>
    eventually(
      15_000,
      command,
      async () => {
        const { stdout, stderr } = await sandbox.run(command);
        expect(stdout + stderr).toMatch(expected);
        return expected.exec(stdout + stderr)!;
      },
      500,
    );

  beforeAll(async () => {
    directory = await temporaryDirectory('distribution');
    const build = [join(ROOT, 'tools/distribution/build.mjs'), '--out', directory, '--skip-packages'];
    await mustRun(process.execPath, build, { limitMs: 60_000 });
    const unpack = 'rm -r batonmq && mkdir "with space" && tar -xzf batonmq-*.tar.gz -C "with space"';
    await mustRun('sh', ['-c', unpack], { limitMs: 60_000, cwd: directory });
    const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
    home = join(directory, `with space/batonmq-${version}`);
  });
  beforeEach(async () => {
    sandbox = await Sandbox.open(home);
    await sandbox.run('rm -rf logs nohup.out ../rocketmq-*');
  });
  afterEach(() => sandbox.close());
  afterAll(() => removeTemporaryDirectory(directory));

  it('contains the pages that its programs cite', async () => {
    const { stdout } = await sandbox.run(
      "grep -rhoE --include='*.js' 'docs/[a-z0-9/-]+[.]md' lib/node_modules/@batonmq | sort -u",
    );
    const cited = stdout.trim().split(/\s+/);
    expect(cited).toContain('docs/operations/troubleshooting.md');
    expect(cited.filter((page) => !existsSync(join(home, page)))).toEqual([]);
  });

  it.each([
    'mqnamesrv',
    'mqcontroller',
    'mqbroker',
    'mqbrokercontainer',
    'mqproxy',
    'mqadmin',
    'mqconsole',
    'mqshutdown',
  ])('runs %s through a symbolic link', async (name) => {
    expect((await sandbox.run(`ln -s bin/${name} . && ./${name} --version`)).stdout).toMatch(/^\d+\.\d+\.\d+/);
    expect(readdirSync(join(home, 'bin'))).toContain(`${name}.cmd`);
  });

  it.each(['@batonmq/otlp', '@batonmq/controller-etcd', '@aws-sdk/client-s3'])(
    'includes the optional %s',
    async (name) => {
      // The temporary directory may be inside the clone, whose packages Node.js would find.
      const outside = `Object.keys(require.cache).filter((file) => !file.startsWith(process.cwd()))`;
      const result = await sandbox.run(`(cd lib && node -p 'require("${name}"); ${outside}')`);
      expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(/^\[\]/) });
    },
  );

  it('has the command that a rollback needs', async () => {
    expect((await sandbox.run('bin/broker-store --help')).stdout).toContain('export-lmq');
  });

  it.each(['Quick start', 'Embedded controllers', 'Standalone controllers'])(
    '%s: survives closing the terminal, fails over and stops',
    async (heading) => {
      const terminal = sandbox.start('exec script -qc "bash --norc -i" /dev/null');
      terminal.child.stdin?.write(commandsOf(heading));
      await until('grep -c "The broker.*boot success" logs/rocketmqlogs/broker.log', /^2/);
      const [, master] = await until(commandsOf('Check'), /MasterAddr\s+\S+:(\d+)[^]*SyncStateSetNums\s+2/);
      await Promise.all([terminal.exited, sandbox.run('pkill -9 -x script')]);
      await until('pgrep -c -x bash', /^0/);
      await until(`${SEND} before`, /SEND_OK/);

      const [index, successor] = master === '30911' ? [0, 30921] : [1, 30911];
      await sandbox.run(`pkill -9 -f 'broker-n[${index}].conf'`);
      await until(commandsOf('Check'), new RegExp(`MasterAddr\\s+\\S+:${successor}`));
      await until(`${SEND} after`, /SEND_OK/);
      await until(READ, /before[^]*after|after[^]*before/);

      await sandbox.run(commandsOf('Stop'));
      await until('pgrep -c -f "dist/cl[i].js"', /^0/);
      expect((await sandbox.run('tail -n 1 logs/rocketmqlogs/broker.log')).stdout).toContain('"msg":"stopped"');
      expect(readFileSync(join(home, 'nohup.out'), 'utf8')).not.toMatch(/"level"|ignored|no effect/);
    },
  );

  it('the secure example replicates, fails over, and serves only known users with a certificate', async () => {
    const section = readFileSync(join(ROOT, 'docs/operations/access-control.md'), 'utf8').split(
      '## A secure example\n',
    )[1]!;
    const [, start, , createTopic] = section.split(/```(?:sh)?\n/);
    const admin = (command: string, user = 'ROCKETMQ_HOME=secure', tls = '--tlsConfig secure/client.conf') =>
      `${user} sh bin/mqadmin ${command} ${tls}`;
    const state = admin('getSyncStateSet -a 127.0.0.1:9878 -b broker-a');
    const send = (port: number): string => `sendMessage -n 127.0.0.1:${port} -t Orders -p text`;
    await sandbox.run(`(${start}) >nohup.out 2>&1`);
    await until('grep -c "The broker.*boot success" logs/rocketmqlogs/broker.log', /^2/);
    const [, master] = await until(state, /MasterAddr\s+\S+:(\d+)[^]*SyncStateSetNums\s+2/);
    await until(createTopic!, /success/);
    await until('sh conf/secure/quotas.sh', /success[^]*success/);

    await sandbox.run('grep -v -e client.crt -e client.key secure/client.conf >no-certificate.conf');
    for (const port of [9876, 8080]) {
      await until(admin(send(port)), /SEND_OK/);
      await until(admin(send(port), ''), /not signed by a known user/);
      for (const tls of ['', '--tlsConfig no-certificate.conf']) {
        expect((await sandbox.run(admin(send(port), undefined, tls))).code).not.toBe(0);
      }
    }

    await sandbox.run(`pkill -9 -f 'broker-n[${master === '30911' ? 0 : 1}].conf'`);
    await until(state, new RegExp(`MasterAddr\\s+\\S+:${master === '30911' ? 30921 : 30911}`));
    await until(admin(send(8080)), /SEND_OK/);
    await until(admin('listQuota -n 127.0.0.1:9876 -c DefaultCluster'), /\* +5000 +10485760/);
    expect(readFileSync(join(home, 'nohup.out'), 'utf8')).not.toMatch(/"level"|ignored|no effect/);
  });

  it('runs mqproxy -pm local from the default files', async () => {
    await sandbox.run('(sh bin/mqnamesrv & sh bin/mqproxy -n localhost:9876 -pm local &) >nohup.out 2>&1');
    await until('cat logs/rocketmqlogs/proxy.log', /broker\[broker-a.*boot success[^]*startup successfully/);
    await until(`${SEND} local`, /SEND_OK/);
    expect((await sandbox.run('sh bin/mqshutdown broker')).code).toBe(0);
  });

  it("rejects a proxy file that is mounted at the path of RocketMQ's image", async () => {
    await sandbox.run('mkdir ../rocketmq-5.3.2 && cp -r conf ../rocketmq-5.3.2');
    expect(await sandbox.run('sh bin/mqproxy -p')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('would be ignored'),
    });
    expect((await sandbox.run('ROCKETMQ_HOME=../rocketmq-5.3.2 sh bin/mqproxy -p')).code).toBe(0);
  });

  it('reaches `batonmq up --dir` on the standard ports, with its data kept across a restart', async () => {
    for (const [command, expected] of [
      [`${SEND} kept`, /SEND_OK/],
      [READ, /kept/],
    ] as const) {
      const up = sandbox.start(
        `echo $$ >up.pid; exec node '${ROOT}/packages/batonmq/dist/cli.js' up --dir up --namesrvs 1 --brokers 2 >nohup.out 2>&1`,
      );
      await until('cat nohup.out', /:9876[^]*:8081[^]*:9878[^]*:10911/);
      await until(command, expected);
      await Promise.all([up.exited, sandbox.run('kill -INT $(cat up.pid); rm nohup.out')]);
    }
  });
});
