import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { eventually, within } from '../../harness/deadline';
import { TestProcess, cliOf } from '../../harness/test-process';

const ROOT = join(__dirname, '../../..');
const PAGE = readFileSync(join(ROOT, 'docs/start/first-ten-minutes.md'), 'utf8');

/** Blocks of code in the order of the page; files are named in the paragraph before them. */
const blocks = [...PAGE.matchAll(/(?:`([\w.]+)`[^`]*\n\n)?```(\w+)\n([^]*?)```/g)].map(
  ([, file, language, text = '']) => ({
    file: language === 'js' ? file : undefined,
    lines: text.trim().split('\n'),
    text,
  }),
);

/** Consumer offsets reach the slaves within a second, which is less than a reader needs to find the master's pid. */
async function waitForReplicatedOffsets(clusterList: string): Promise<void> {
  const client = new RemotingClient(nodeHost(silentLog));
  const type = Requests.GetAllConsumerOffset;
  try {
    for (const [, address = ''] of clusterList.matchAll(/broker-a +\d +(\S+)/g)) {
      await eventually(10_000, `the offsets of five messages at ${address}`, async () => {
        const { offsetTable } = type.response.body.of(await client.invoke(address, type.request({}), 10_000));
        return Object.values(offsetTable['orders@billing'] ?? {}).reduce((sum, one) => sum + one, 0) === 5;
      });
    }
  } finally {
    await client.stop();
  }
}

describe('the page "the first ten minutes"', () => {
  let directory: string;
  let env: NodeJS.ProcessEnv = process.env;
  const running = new Set<TestProcess>();

  const start = (line: string) => {
    const words = line.split(/\s+/);
    const argv = words[0] === 'node' ? words.slice(1) : [cliOf(words[0] as string), ...words.slice(1)];
    const program = new TestProcess([process.execPath, ...argv], { cwd: directory, env });
    running.add(program);
    return program;
  };
  const run = async (line: string): Promise<string> => {
    const program = start(line);
    const code = await within(60_000, line, program.closed);
    return `${program.output}exit ${code}`;
  };

  beforeAll(async () => {
    directory = await temporaryDirectory('first-ten-minutes');
    symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  });
  afterAll(async () => {
    for (const program of running) await program.kill('SIGTERM');
    await removeTemporaryDirectory(directory);
  });

  it('works as documented', async () => {
    const outputs: string[] = [];
    let up!: TestProcess;
    for (const { file, lines, text } of blocks) {
      if (file !== undefined) {
        writeFileSync(join(directory, file), text);
        continue;
      }
      for (const line of lines) {
        // distribution.e2e.ts covers the build and the standard ports.
        if (/^(npm ci|npm run dist|export PATH=)/.test(line)) continue;
        if (line === 'npm start') {
          up = start('batonmq up --temporary --port 0');
          await eventually(60_000, 'the cluster is up', () => /broker-a\/3 .*pid \d+\n/.test(up.output));
        } else if (line.startsWith('export NAMESRV_ADDR=')) {
          env = { ...process.env, NAMESRV_ADDR: /name servers.*: +(\S+)/.exec(up.output)?.[1] };
        } else if (line.startsWith('kill -9 ')) {
          await waitForReplicatedOffsets(outputs.at(-1) ?? '');
          const master = /broker-a +0 +(\S+)/.exec(outputs.at(-1) ?? '')?.[1] ?? '';
          process.kill(Number(new RegExp(`${master} +pid (\\d+)`).exec(up.output)?.[1]), 'SIGKILL');
        } else {
          outputs.push(await run(line));
        }
      }
    }
    const [sent, consumed, before, sentAgain, consumedAgain, after, progress, doctor] = outputs;
    expect(sent).toMatch(/order 5 is in broker-a, queue \d, offset \d\nexit 0$/);
    for (const billed of [consumed, consumedAgain]) expect(billed?.match(/billed: order \d/g)).toHaveLength(5);
    expect(sentAgain).toMatch(/order 5 is in broker-a[^\n]*\nexit 0$/);
    const masterOf = (list = ''): string | undefined => /broker-a +0 +(\S+)/.exec(list)?.[1];
    expect(masterOf(after)).not.toBe(masterOf(before));
    expect(progress).toMatch(/Consume Diff Total: 0\n/);
    expect(doctor).toMatch(/replica \d of broker-a at \S+ is down[^]*exit 1$/);
    expect(doctor).not.toContain('Warning:');
    expect(await up.kill('SIGINT')).toBe(0);
  });
});
