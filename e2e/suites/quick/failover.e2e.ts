// The first two commands of a new user, with their whole output, on a disk that is 92 % full.
import { readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Producer } from '@batonmq/client';
import { within } from '../../harness/deadline';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { TestProcess, cliOf } from '../../harness/test-process';

/** @param script the name of the npm script that runs the command */
function launch(script: string, args: readonly string[], directory: string): TestProcess {
  const NODE_OPTIONS = `--require ${JSON.stringify(join(E2E_ROOT, 'programs/node', 'laptop-disk.cjs'))}`;
  const env = { ...process.env, TMPDIR: directory, TEMP: directory, NODE_OPTIONS, npm_lifecycle_event: script };
  return TestProcess.ours('batonmq', args, { env, hasInput: true });
}

const linesOf = (text: string): string[] => text.trimEnd().split('\n');
/** Each pattern must match a whole line. */
const matching = (...patterns: RegExp[]) => patterns.map(({ source }) => expect.stringMatching(`^${source}$`));
const BLANK = /(?:)/;
const STATUS =
  /^ {2}epoch \d+ {2}(master broker-a\/\d|no master) {2}\d of 3 in sync {2}sent \d+ {2}acknowledged \d+ {2}consumed \d+$/;

it('real processes: the master is killed under traffic, a successor serves, nothing acknowledged is lost', () =>
  withTemporaryDirectory('failover', async (directory) => {
    const demo = launch('demo', ['demo', '--failovers', '1'], directory);
    const code = await within(600_000, 'the demo ends', demo.closed);
    const isStatus = (line: string): boolean => STATUS.test(line) || line.startsWith('  no active controller  sent ');
    expect(linesOf(demo.stderr).filter((line) => !isStatus(line))).toEqual(
      matching(
        /starting 3 name servers with controllers and 3 brokers in .+/,
        /up after \d+ ms/,
        /killed (broker-a\/\d): (?!\1)broker-a\/\d took over, first acknowledged send after \d+ ms; \1 was back in sync \d+ ms after its restart/,
      ),
    );
    expect(linesOf(demo.stdout)).toEqual(
      matching(
        BLANK,
        /failover +killed +elected +epoch +kill to first ack +kill to route +restart to in sync/,
        / +1 +broker-a\/\d +broker-a\/\d +2( +\d+ ms){3}/,
        BLANK,
        /cluster up in \d+ ms; sent \d+, acknowledged \d{3,}, consumed \d+, lost 0, duplicated \d+/,
        BLANK,
        /Next: "npm start" keeps a cluster running, with a web console, for your own clients\./,
      ),
    );
    expect({ code, left: readdirSync(directory) }).toEqual({ code: 0, left: [] });
  }));

it('npm start accepts sends, reports a killed broker, and starts it again on Enter', () =>
  withTemporaryDirectory('up', async (directory) => {
    const up = launch('start', ['up', '--temporary', '--port', '0', '--namesrvs', '1', '--brokers', '2'], directory);
    const printed = (pattern: RegExp): string => pattern.exec(up.output)?.[1] ?? '';
    try {
      await up.prints('Next: ');
      const nameServers = printed(/for clients\): +(\S+)/);
      const mqadmin = (...args: string[]) =>
        mustRun(process.execPath, [cliOf('mqadmin'), ...args, '-n', nameServers], { limitMs: 60_000 });
      // This makes the brokers check their disks now instead of after a minute.
      await mqadmin('deleteExpiredCommitLog', '-c', 'DefaultCluster');
      const producer = new Producer({ nameServers, sendTimeoutMs: 60_000 });
      await producer.send({ topic: 'orders', body: 'first' }).finally(() => producer.stop());
      expect(await mqadmin('doctor').catch(String)).not.toContain('% full');

      process.kill(Number(printed(/broker-a\/2 .* pid (\d+)/)), 'SIGKILL');
      await up.prints('Press Enter');
      const identity = join(dirname(printed(/its log is (.+)/)), 'store', 'brokerIdentity');
      expect(readFileSync(identity, 'utf8')).toMatch(/^DefaultCluster#broker-a#2\b/);
      up.child.stdin?.write('\n');
      await up.prints('is running again');
    } finally {
      await up.kill('SIGINT');
    }
    await up.closed;
    expect(linesOf(up.stdout)).toEqual(
      matching(
        /up after \d+ ms; Ctrl-C stops it/,
        BLANK,
        / {2}console \(for your browser\): +http:\S+/,
        / {2}name servers \(for clients\): +\S+/,
        / {2}endpoint \(for 5\.x clients\): +\S+/,
        / {2}controllers \(for operators\): +\S+/,
        / {2}data and logs: +\S.*/,
        ...['namesrv-0', 'broker-a/1', 'broker-a/2', 'proxy'].map((name) => new RegExp(`  ${name} +\\S+ +pid \\d+`)),
        BLANK,
        /Next: open http:\S+, and kill the master \(broker-a\/\d, pid \d+\) to see a failover\./,
      ),
    );
    expect(linesOf(up.stderr)).toEqual(
      matching(
        /starting 1 name server with a controller and 2 brokers in .+/,
        /broker-a\/2 ended with (SIGKILL|code 1); its log is .+/,
        /Press Enter to start broker-a\/2 again\./,
        /broker-a\/2 is running again, pid \d+/,
      ),
    );
  }));
