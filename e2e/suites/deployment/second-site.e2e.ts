import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { shellSectionsOf } from '../../harness/shell-sections';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { Sandbox } from '../../harness/sandbox';
import { interopSuite } from '../../harness/jest/interop-suite';

interopSuite('the procedure for a second site', ['namespaces'], () => {
  const sections = shellSectionsOf('docs/deployment/second-site.md');
  const followed = ['Shell setup'];
  let directory: string;
  let sandbox: Sandbox;

  async function run(commands: string): Promise<string> {
    const { code, stdout, stderr } = await sandbox.run(`set -e\n${sections.get('Shell setup')}${commands}`);
    if (code !== 0) throw new Error(`exit code ${code}:\n${commands}\n${stdout}${stderr}`);
    return stdout;
  }
  const follow = (heading: string): Promise<string> => {
    followed.push(heading);
    return run(sections.get(heading)!);
  };
  const until = (command: string, expected: RegExp): Promise<boolean> =>
    eventually(10_000, command, async () => expected.test(await run(command)), 1000);
  const send = (site: string, body: string) => until(`mqadmin sendMessage -n ${site} -t Orders -p ${body}`, /SEND_OK/);

  beforeAll(async () => {
    directory = await temporaryDirectory('second-site');
    const build = [join(E2E_ROOT, '../tools/distribution/build.mjs'), '--out', directory, '--skip-packages'];
    await mustRun(process.execPath, build, { limitMs: 60_000 });
    sandbox = await Sandbox.open(join(directory, 'batonmq'));
  });
  afterAll(async () => {
    await sandbox.close();
    await removeTemporaryDirectory(directory);
  });

  it('keeps messages and offsets, and reports what the learner had missed', async () => {
    await follow('Prepare');
    await run('mqadmin updateSubGroup -n $FIRST -c DefaultCluster -g billing');
    await send('$FIRST', 'order-1');
    await run('mqadmin skipAccumulatedMessage -n $FIRST -g billing -t Orders');
    const sentMs = Date.now();
    await send('$FIRST', 'order-2');
    // It is in the journal or, after a checkpoint, in consumerOffset.json.
    const saved = 'grep -rah Orders@billing data/quick-start/broker-n1/config';
    await until(saved, /Orders@billing"\s*:\s*\{\s*"?0"?\s*:\s*1\b/);
    await eventually(10_000, 'the learner has caught up', async () => {
      const [, time = ''] = /lastMessageTime\s*: (\S+)/.exec(await follow('Record the loss')) ?? [];
      return Date.parse(time) > sentMs;
    });

    // The learner misses the next message. A placeholder takes its place, for the procedure to stop.
    await run('stop learner; start learner sleep 600');
    await send('$FIRST', 'order-3');
    await follow('Fence the first site');
    await follow('Promote the learners');
    await send('$SECOND', 'order-4');
    await follow('Recover the lost messages');

    const bodies = (await run('mqadmin printMsg -n $SECOND -t Orders')).match(/order-\d/g);
    expect(bodies).toEqual(['order-1', 'order-2', 'order-4']);
    expect(await run('mqadmin consumerProgress -n $SECOND -g billing')).toMatch(/Orders +broker-a +0 +3 +1 /);
    expect(readFileSync(join(directory, 'batonmq/lost.jsonl'), 'utf8').match(/order-\d/g)).toEqual(['order-3']);
    expect(new Set(followed)).toEqual(new Set(sections.keys()));
  });
});
