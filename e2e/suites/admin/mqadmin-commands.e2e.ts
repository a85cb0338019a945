import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { main } from '@batonmq/mqadmin';
import { COMMANDS, NOT_RUN, exceptions, type AdminCommand } from './support/commands';
import { differences, normalizeOutput, withRelativeOffsets } from './support/normalize-output';
import { AdminShell } from './support/shell';
import { AdminState, type Values } from './support/state';
import type { Cluster } from '../../harness/cluster';
import { MarkedTable } from '../../harness/marked-table';
import { eventually } from '../../harness/deadline';
import { openCluster } from '../../harness/open-cluster';
import { E2E_ROOT, cacheDirectory, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const MAKES = ['java', 'batonmq'] as const;
type Make = (typeof MAKES)[number];

const REPLICAS = 2;

/** Without these RocketMQ keeps no users, no policies and no traces. */
const PROPERTIES = {
  authenticationMetadataProvider:
    'org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider',
  authorizationMetadataProvider: 'org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider',
  traceTopicEnable: 'true',
};

type Tool = 'RocketMQ’s tool' | 'ours';

// In a terminal, our tool would ask for confirmations and fit its tables to the window. Each suite has its own
// `process`.
for (const stream of ['stdin', 'stdout']) Object.defineProperty(process, stream, { value: new PassThrough() });

/** What @batonmq/mqadmin prints, and its exit code when it is not 0. */
async function runOurs(words: readonly string[]): Promise<string> {
  let stdout = '';
  let stderr = '';
  const code = await main(words, {
    out: (text) => {
      stdout += text;
    },
    error: (text) => {
      stderr += text;
    },
  });
  return `${stdout}${stderr}${code === 0 ? '' : `\nerror ${code}\n`}`;
}

/** A cluster with the test data, and RocketMQ's mqadmin for it. */
class Side {
  private readonly remembered: Values = {};

  private constructor(
    private readonly cluster: Cluster,
    private readonly shell: AdminShell,
    private readonly state: AdminState,
    /** Raw output, for debugging differences. */
    private readonly transcript: string,
  ) {}

  static async open(make: Make, directory: string): Promise<Side> {
    const options = {
      directory: join(directory, make),
      nameServers: 1,
      brokers: REPLICAS,
      brokerProperties: PROPERTIES,
    };
    const cluster = await openCluster(options, make);
    const shell = await AdminShell.in(join(directory, `${make}-tool`));
    const transcript = join(cacheDirectory('mqadmin'), `${make}.txt`);
    writeFileSync(transcript, '');
    return new Side(cluster, shell, await AdminState.in(cluster, join(directory, `${make}-state`)), transcript);
  }

  subcommands(): Promise<string> {
    return this.shell.run([]);
  }

  async factsOf({ line, compare, remember }: AdminCommand, tool: Tool): Promise<string[]> {
    const values = { ...(await this.state.values()), ...this.remembered };
    const words = line.split(' ').map((word) => word.replace(/\{(\w+)\}/g, (_, name: string) => values[name] ?? name));
    const all = [...words, '-n', values['namesrv'] ?? ''];
    // RocketMQ's tool has written these files before, and ours replaces none unasked.
    const overwrite = /^export\w+ .*-f /.test(line) ? ['--overwrite'] : [];
    const printed = tool === 'ours' ? await runOurs([...all, ...overwrite]) : await this.shell.run(all);
    appendFileSync(this.transcript, `\n### ${tool}: ${line}\n${printed}`);
    if (remember !== undefined) this.remembered[remember] = /\b[0-9A-F]{24,}\b/.exec(printed)?.[0] ?? '';
    // The states of a message must agree. Why one is unknown can differ, because RocketMQ's brokers give less evidence.
    const withoutReasons = printed.replace(/^(\S+ +unknown) .*\.$/gm, '$1');
    const comparable = withRelativeOffsets(withoutReasons, Number(values['logStart']));
    return normalizeOutput(comparable, compare, this.state.names(values));
  }

  /**
   * The previous tool's commands end with an election. The old master must rejoin as a slave, and the new one learns of
   * an idle producer within 30 s.
   */
  async settled(): Promise<void> {
    const isInSync = async () => (await this.cluster.groupState()).syncStateSet.length === REPLICAS;
    await eventually(120_000, 'a full SyncStateSet', isInSync);
    const request = ['producerConnection', '-g', 'writers', '-t', 'orders', '-n', this.cluster.namesrvAddress];
    await eventually(60_000, 'a master that knows the producer', async () => !/^error/m.test(await runOurs(request)));
  }

  async close(): Promise<void> {
    await this.state.stop();
    await this.shell.stop();
    await this.cluster.stop();
  }
}

interopSuite('every subcommand of mqadmin 5.4.0, at RocketMQ and at BatonMQ', ['jdk', 'maven'], () => {
  let directory: string;
  let sides: Record<Make, Side>;

  beforeAll(async () => {
    directory = await temporaryDirectory('mqadmin-commands');
    const [java, batonmq] = await Promise.all(MAKES.map((make) => Side.open(make, directory)));
    sides = { java, batonmq } as Record<Make, Side>;
  });

  afterAll(async () => {
    await Promise.all(Object.values(sides ?? {}).map((side) => side.close()));
    await removeTemporaryDirectory(directory);
  });

  it('the documentation lists the differences', () => {
    const page = new MarkedTable(join(E2E_ROOT, '../docs/evaluation/compatibility.md'), 'mqadmin');
    if (process.env['BATONMQ_E2E_WRITE'] === '1') page.write(exceptions());
    expect(page.read()).toEqual(exceptions());
  });

  it('runs every subcommand or documents why not', async () => {
    const known = [...(await sides.java.subcommands()).matchAll(/^ {3}(\w+) +\S/gm)].map(([, name]) => name);
    const named = new Set([...COMMANDS.map(({ line }) => line.split(' ')[0]), ...Object.keys(NOT_RUN)]);
    expect(known.length).toBeGreaterThan(80);
    expect(known.filter((name) => !named.has(name))).toEqual([]);
  });

  describe.each(['RocketMQ’s tool', 'ours'] as const)('%s', (tool) => {
    beforeAll(() => Promise.all(MAKES.map((make) => sides[make].settled())));

    it.each(COMMANDS.map((command) => [command.line, command] as const))('%s', async (_, command) => {
      const run = (line = command.line) =>
        Promise.all([
          sides.java.factsOf({ ...command, line }, tool),
          sides.batonmq.factsOf({ ...command, line }, tool),
        ]);
      let [java, ours] = await run();
      const { traffic } = command;
      if (traffic !== undefined && differences(java, ours).length > 0) {
        const agree = async (): Promise<boolean> => {
          for (const line of traffic) await run(line);
          [java, ours] = await run();
          return differences(java, ours).length === 0;
        };
        await eventually(30_000, 'the same statistics', agree, 5000).catch(() => undefined); // reported below
      }
      if (command.otherwise !== undefined) return expect(ours).not.toEqual([]);
      // Our tool names an alternative.
      if (tool === 'ours' && / here: /.test(java.join('\n'))) return expect(ours).toEqual(java);
      const failure = /SubCommandException|^error/m;
      if (command.rejected === true) expect(java.join('\n')).toMatch(failure);
      else expect(java.join('\n')).not.toMatch(failure);
      expect(differences(java, ours)).toEqual([]);
    });
  });
});
