import { Readable } from 'node:stream';
import { REMEDY_COMMANDS, commandLine, locatedCommand } from '@batonmq/admin/internals';
import { allEntries } from '../../src/cli/command-registry';
import { QUERIES } from '../../src/cli/queries';
import { ROWS, type Row } from './rows';
import { GROUP_KINDS, Scene, type GroupKind } from './scene';

jest.mock('@batonmq/host', () => ({ ...jest.requireActual<object>('@batonmq/host'), nodeHost: () => Scene.operator }));
// A real stream would not wait for virtual time.
jest.mock('../../src/export/standard-input', () => ({
  standardInput: () => Readable.from([Buffer.from('{"body":"hello"}\n')]),
}));

interface Result {
  readonly code: number;
  readonly text: string;
}

const KIND_NAMES: Partial<Record<GroupKind, RegExp>> = {
  pop: /a pop consumer/,
  broadcasting: /broadcasts|broadcast and/,
  lite: /is a lite group/,
};

/** The remedies for a state that the scene does not have, and what they say then. All others must succeed. */
const REMEDY_REFUSALS: Readonly<Record<string, RegExp>> = {
  $removeGroup: /broker-b is still alive/,
  $removeReplica: /broker-b, 1\] is still alive/,
  $consumerStatus: /the brokers keep the state of a pop consumer/,
  $showDiscarded: /no name server knows the topic TRANS_CHECK_MAX_TIME_TOPIC/,
  $giveUpTopic: /orders has readers/,
};

let scene: Scene;

function inNewScene(prepare?: () => Promise<unknown>): void {
  beforeAll(async () => {
    scene = new Scene();
    await scene.start();
    await prepare?.();
  });
  afterAll(() => scene.stop());
}

const nameOf = ({ line }: Row): string => line.split(' ')[0]!;

function isComplete({ shows, refusal }: Row, { code, text }: Result, group?: GroupKind): boolean {
  if (refusal !== undefined) return code !== 0 && refusal.test(text);
  // A failover changes which broker of the group is meant.
  const has = (token: string): boolean =>
    token === '{b}'
      ? scene.groupB.some(({ address }) => text.includes(address))
      : text.includes(scene.fill(token, group));
  return code === 0 && shows.every(has);
}

const namesGroupB = ({ text }: Result): boolean =>
  text.includes('broker-b') || scene.groupB.some(({ address }) => text.includes(address));

/** Shows the result if the verdict is false. */
const check = (result: Result, verdict: boolean): void => expect(verdict || result).toBe(true);

it('has one row for each command', () => {
  const names = allEntries().map(({ name }) => name);
  expect(ROWS.map(nameOf).sort()).toEqual(names.sort());
  expect([...QUERIES].filter((name) => !names.includes(name))).toEqual([]);
});

describe('under a read quota', () => {
  inNewScene(() => scene.must('updateQuota -c DefaultCluster -u admin --readBytes 2000'));
  it.each(ROWS)('$line is complete', async (row) => {
    const result = await scene.run(row.line);
    check(result, isComplete(row, result));
  });
});

describe('with a replica group down', () => {
  inNewScene(async () => {
    for (const node of scene.groupB) node.kill();
    await scene.cluster.world.run(30_000);
  });
  it.each(ROWS)('$line does not need that group, or names it', async (row) => {
    const result = await scene.run(row.line);
    const isToldApart = namesGroupB(result) && (result.code !== 0 || row.marksGaps === true);
    check(result, row.spans ? isToldApart : isComplete(row, result) || isToldApart);
  });
});

describe('with a failover midway', () => {
  inNewScene();
  // A command that needs one group makes few requests, so the failover must come early.
  const rows = ROWS.map((row, index) => ({ ...row, afterMs: row.spans ? 1 + (index % 8) : 1 }));
  it.each(rows)('$line is complete, or names the replica group', async (row) => {
    const master = row.spans ? scene.masterOfB! : scene.cluster.master!;
    const { isHit, ...result } = await scene.runWith(row.line, row.afterMs, () => master.kill());
    const isDone = isComplete(row, result);
    if (!master.machine.running) await scene.recover();
    // Later rows need its effect.
    if (!isDone) await scene.run(row.line);
    expect(isHit).toBe(row.isOffline !== true);
    const namesGroup = row.spans
      ? namesGroupB(result)
      : [master.address, 'broker-a'].some((one) => result.text.includes(one));
    check(result, isDone || (namesGroup && (result.code !== 0 || row.marksGaps === true)));
  });
});

describe('without a permission', () => {
  inNewScene();
  it.each(ROWS)('$line is complete, or names the denial', async (row) => {
    const result = await scene.run(row.line, 'nobody');
    const isDone = isComplete(row, result);
    // Later rows need its effect.
    if (!isDone) await scene.run(row.line);
    check(result, isDone || (result.code !== 0 && /permission|denied|super user/i.test(result.text)));
  });
});

describe('with a broker, and a cluster that does not have it', () => {
  inNewScene();
  it('each command that takes both fails', async () => {
    const ignoring: string[] = [];
    for (const { name, load } of allEntries()) {
      const flags = Object.values((await load()).flags).filter(({ description }) => !description.startsWith('ignored'));
      const definitions = flags.map(({ definition }) => definition);
      const broker = definitions.find((one) => /^-b, --broker(Addr|Names?|s)? /.test(one));
      if (broker === undefined || !definitions.some((one) => one.startsWith('-c, --cluster'))) continue;
      const line = ROWS.find((row) => nameOf(row) === name)!.line.replace(/ -[bc] \S+/g, '');
      const { code } = await scene.run(`${line} -b ${broker.includes('address') ? '{a}' : 'broker-a'} -c Elsewhere`);
      if (code === 0) ignoring.push(name);
    }
    expect(ignoring).toEqual([]);
  });
});

describe('for each kind of consumer group', () => {
  inNewScene(() => scene.must('updateSubGroup -c DefaultCluster -g made'));
  const rows = GROUP_KINDS.flatMap((group) =>
    ROWS.filter(({ line }) => line.includes('{group}')).map((row) => ({ ...row, group })),
  );
  it.each(rows)('$line is complete for a $group group, or names its kind', async (row) => {
    const result = await scene.run(scene.fill(row.line, row.group));
    check(result, isComplete(row, result, row.group) || KIND_NAMES[row.group]?.test(result.text) === true);
  });

  const deadLetterLines = [
    'listDeadLetters',
    'exportDeadLetters',
    'redriveDeadLetters -t spare',
    'discardDeadLetters --all',
  ];
  it.each(
    GROUP_KINDS.filter((group) => group !== 'pull').flatMap((group) => deadLetterLines.map((line) => [line, group])),
  )('%s leaves the letters of others to a %s group', async (line, group) => {
    expect(await scene.run(`${line} -g ${group}`)).toEqual({ code: 0, text: expect.not.stringContaining('bad of') });
    expect((await scene.must('listDeadLetters -g pull')).match(/bad of/g)).toHaveLength(2);
  });
});

describe('a printed command, without NAMESRV_ADDR', () => {
  const wordsOf = (line: string): string[] =>
    (line.match(/'[^']*'|\S+/g) ?? []).slice(1).map((word) => word.replaceAll("'", ''));
  inNewScene();

  it('of doctor works', async () => {
    const { text } = await scene.run('doctor --grace-period 0');
    const [line = ''] = /mqadmin listDeadLetters .*?-n '[^']*'/.exec(text) ?? [];
    expect(await scene.type(wordsOf(line))).toEqual({ code: 0, text: expect.stringContaining('bad of broker-b') });
  });

  it('of an error works', async () => {
    const { text } = await scene.run('consumerProgress -g lite');
    const [line = ''] = /mqadmin getLiteGroupInfo [^)]*/.exec(text) ?? [];
    expect(await scene.type(wordsOf(line))).toMatchObject({ code: 0 });
  });

  it.each(Object.entries(REMEDY_COMMANDS))(
    'of the remedy %s is valid and reaches the cluster',
    async (remedy, template) => {
      const { namesrvAddress, controllerAddress } = scene.cluster;
      const values: Record<string, string> = {
        nameServerList: namesrvAddress,
        controllerList: controllerAddress,
        cluster: 'DefaultCluster',
        name: 'broker-b',
        brokerName: 'broker-b',
        address: scene.fill('{b}'),
        group: 'pop',
        topic: 'orders',
        queueId: '0',
        workWord: 'open-transactions',
      };
      const command = template
        .split(' ')
        .map((word) => word.replace(/\{(\w+)\}/g, (__, name: string) => values[name] ?? '1'));
      const result = await scene.type(wordsOf(commandLine(locatedCommand(command, namesrvAddress))));
      const refusal = REMEDY_REFUSALS[remedy];
      check(result, refusal === undefined ? result.code === 0 : result.code !== 0 && refusal.test(result.text));
    },
  );
});

describe('the state of a message', () => {
  inNewScene();
  const stateOf = async (key: string, user?: string): Promise<string> => {
    const [{ messageId }] = JSON.parse(await scene.must(`queryMsgByKey -t orders -k ${key} --json`));
    return (await scene.run(`queryMsgById -t orders -i ${messageId}`, user)).text;
  };

  it('is known to a team that may not read the system topics', async () => {
    const resources = 'Topic:orders,Topic:%DLQ%pull,Group:*';
    await scene.must(`createAcl -c DefaultCluster -s User:nobody -r ${resources} -a Get,List,Sub -d Allow`);
    await scene.cluster.world.run(30_000);
    expect(await stateOf('bad', 'nobody')).toMatch(/pull +dead-lettered/);
    expect(await stateOf('last', 'nobody')).toMatch(/pull +passed.*may not see whether a retry/);
  });

  it('tells a discarded letter from a waiting one', async () => {
    expect(await stateOf('bad')).toContain('was moved to the dead-letter queue');
    await scene.must('discardDeadLetters -g pull --all');
    expect(await stateOf('bad')).toContain('has been discarded');
  });

  it('is not found, and fails a command, for an id that no letter has', async () => {
    for (const command of ['listDeadLetters', 'redriveDeadLetters', 'discardDeadLetters']) {
      expect(await scene.run(`${command} -g pull -i ABC`)).toEqual({
        code: 3,
        text: expect.stringContaining('id ABC'),
      });
    }
  });
});

describe('an export', () => {
  inNewScene();

  it('selects tags exactly, although their hash codes are the same', async () => {
    for (const tag of ['shop-AO', 'shop-B0']) await scene.must(`sendMessage -t spare -p ${tag} -c ${tag}`);
    expect((await scene.must('exportMessages -t spare -s shop-AO')).match(/"tags":"[^"]*"/g)).toEqual([
      '"tags":"shop-AO"',
    ]);
  });
});
