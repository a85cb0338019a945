import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { compiledPrograms, javaFlags } from '../../harness/java-programs';
import { LineProgram, type ProgramEvent } from '../../harness/line-program';
import { reportMeasurements } from '../../harness/measurements';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const CONSUMERS = 4;
const guide = readFileSync(join(E2E_ROOT, '../docs/applications/connect-a-client.md'), 'utf8');

it('the settings in the guide are those of the program', () => {
  const source = readFileSync(join(E2E_ROOT, 'programs/java/programs/batonmq/e2e/TunedClient.java'), 'utf8');
  expect(source.replace(/^ {4}/gm, '')).toContain(/```java\n(.*?)```/s.exec(guide)?.[1]);
});

interopSuite('a direct Java client with the settings of the guide', ['jdk', 'maven'], () => {
  it.each(['client-5.5.1', 'client-4.9.8'] as const)('%s resumes soon after its master freezes', (name) =>
    withTemporaryDirectory('tuned-client', async (directory) => {
      const flags = [...javaFlags(directory), ...(guide.match(/-Dcom\.rocketmq\S+/g) ?? [])];
      const java = [...flags, '-cp', await compiledPrograms(name), 'batonmq.e2e.TunedClient'];
      const cluster = new LocalCluster({ directory: join(directory, 'cluster') });
      const latest = new Map<unknown, number>();
      const onEvent = ({ event, group, sentMs }: ProgramEvent): void => {
        if (event === 'consumed') latest.set(group, Number(sentMs));
      };
      const untilAllGetOneSentAfter = (timeMs: number) =>
        eventually(60_000, 'all consumers', () => latest.size === CONSUMERS && Math.min(...latest.values()) > timeMs);
      let client: LineProgram | undefined;
      try {
        await cluster.start();
        await cluster.createTopic('orders', 1);
        const args = [...java, `namesrv=${cluster.namesrvAddress}`, 'topic=orders'];
        client = new LineProgram({ name, command: 'java', args, onEvent });
        await client.whileRunning(untilAllGetOneSentAfter(0));
        await untilAllGetOneSentAfter(Date.now() + 3000);
        await (await cluster.masterNode()).kill('SIGSTOP');
        const frozenMs = Date.now();
        await untilAllGetOneSentAfter(frozenMs + 100);
        const pauseMs = Date.now() - frozenMs;
        reportMeasurements(`tuned-${name}`, { pauseMs });
        // Without the settings, a pull stays on the dead connection for 30 s.
        expect(pauseMs).toBeLessThan(20_000);
      } finally {
        client?.kill();
        await cluster.stop();
      }
    }),
  );
});
