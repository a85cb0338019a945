import { Readable } from 'node:stream';
import { REMEDY_COMMANDS, commandLine, locatedCommand } from '@batonmq/admin/internals';
import { allEntries } from '../../src/cli/command-registry';
import { QUERIES } from '../../src/cli/queries';
import { LITE_ROWS, ROWS, type Row } from './rows';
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

const ALL_ROWS = [...ROWS, ...LITE_ROWS];
/** The commands about members and their offsets by queue. All others must work for a lite group. */
const NOT_FOR_LITE = ['consumerConnection', 'consumerStatus', 'consumer', 'getConsumerStatus', 'cloneGroupOffset'];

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

const wordsOf = (line: string): string[] =>
  (line.match(/'[^']*'|\S+/g) ?? []).slice(1).map((word) => word.replaceAll("'", ''));

/** Shows the result if the verdict is false. */
const check = (result: Result, verdict: boolean): void => expect(verdict || result).toBe(true);

it('has one row for each command', () => {
  const names = allEntries().map(({ name }) => name);
  expect(ROWS.map(nameOf).sort()).toEqual(names.sort());
  expect([...QUERIES].filter((name) => !names.includes(name))).toEqual([]);
});

describe('under a read quota', () => {
  inNewScene(() => scene.must('updateQuota -c DefaultCluster -u admin --readBytes 2000'));
  it.each(ALL_ROWS)('$line is complete', async (row) => {
    const result = await scene.run(row.line);
    check(result, isComplete(row, result));
  });
});

describe('with a replica group down', () => {
  inNewScene(async () => {
    for (const node of scene.groupB) node.kill();
    await scene.cluster.world.run(30_000);
  });
  it.each(ALL_ROWS)('$line does not need that group, or names it', async (row) => {
    const result = await scene.run(row.line);
    const isToldApart = namesGroupB(result) && (result.code !== 0 || row.marksGaps === true);
    check(result, row.spans ? isToldApart : isComplete(row, result) || isToldApart);
  });
});

describe('with a failover midway', () => {
  inNewScene();
  // A command that needs one group makes few requests, so the failover must come early.
  const rows = ALL_ROWS.map((row, index) => ({ ...row, afterMs: row.spans ? 1 + (index % 8) : 1 }));
  it.each(rows)('$line is complete, or names the replica group', async (row) => {
    const master = row.spans ? scene.masterOfB! : scene.cluster.master!;
    const runUntil = (afterMs: number) => scene.runWith(row.line, afterMs, () => master.kill());
    const first = await runUntil(row.afterMs);
    // A short query may have ended by then.
    const { isHit, ...result } = master.machine.running && QUERIES.has(nameOf(row)) ? await runUntil(1) : first;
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
  it.each(ALL_ROWS)('$line is complete, or names the denial', async (row) => {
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
    const mayRefuse = row.group !== 'lite' || NOT_FOR_LITE.includes(nameOf(row));
    check(
      result,
      isComplete(row, result, row.group) || (mayRefuse && KIND_NAMES[row.group]?.test(result.text) === true),
    );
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
  inNewScene();

  it('of doctor works', async () => {
    const { text } = await scene.run('doctor --grace-period 0');
    const [line = ''] = /mqadmin listDeadLetters -g pull .*?-n '[^']*'/.exec(text) ?? [];
    expect(await scene.type(wordsOf(line))).toEqual({ code: 0, text: expect.stringContaining('bad of broker-b') });
  });

  it('of an error works', async () => {
    const { text } = await scene.run('consumerConnection -g lite');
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
        group: remedy.includes('Lite') ? 'tenants' : 'pop',
        topic: remedy.includes('Lite') ? 'chats' : 'orders',
        liteTopic: scene.fill('{suspended}'),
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

describe('a lite group', () => {
  inNewScene(() => scene.cluster.world.run(60_000));
  const progress = async (group: string): Promise<unknown> =>
    JSON.parse(await scene.must(`consumerProgress -g ${group} --json`));
  /** Runs a command that doctor prints. @returns the lite topics that `tenants` then gets */
  async function follow(printed: RegExp): Promise<string[]> {
    const [line = ''] = printed.exec(await scene.must('doctor --grace-period 0')) ?? [];
    const before = scene.tenantCalls.length;
    expect(await scene.type(wordsOf(line))).toMatchObject({ code: 0 });
    await scene.cluster.world.run(3000);
    return scene.tenantCalls.slice(before);
  }

  it('has its lag and its consumer, also in the list of all groups', async () => {
    const expected = { group: 'tenants', lag: 2, online: 1 };
    expect(await progress('tenants')).toMatchObject(expected);
    expect(JSON.parse(await scene.must('consumerProgress --json'))).toContainEqual(expect.objectContaining(expected));
    expect(await scene.must('doctor --grace-period 0')).toMatch(/for the group tenants, which has 2 unacknowledged/);
  });

  it("gets its dead letter by doctor's command", async () => {
    expect(await follow(/mqadmin redriveDeadLetters -g tenants .*?-n '[^']*'/)).toEqual([scene.fill('{lite}')]);
    expect(await progress('tenants')).toMatchObject({ lag: 2 });
  });

  it("is resumed, and skips a message, by doctor's commands", async () => {
    expect(await follow(/mqadmin resumeLiteTopic -g tenants .*?-n '[^']*'/)).toHaveLength(1);
    expect(await progress('tenants')).toMatchObject({ lag: 1 });
    expect(await follow(/mqadmin resetOffsetByTime -g tenants .*?-n '[^']*'/)).toEqual([]);
    expect(await progress('tenants')).toMatchObject({ lag: 0 });
  });

  it.each([
    ['resumeLiteTopic -g tenants -t chats -l nosuch', 3, /no lite topic nosuch/],
    ['resetOffsetByTime -g tenants -t chats -l nosuch -s 0', 3, /no lite topic nosuch/],
    ['resetOffsetByTime -g tenants -t chats -l {suspended} -o 9', 1, /offsets 0 to 1, not 9/],
    ['resetOffsetByTime -g tenants -t chats -b broker-a -q 0 -o 0', 2, /name a lite topic/],
    ['resetOffsetByTime -g tenants -t orders -s 0', 1, /bound to the topic chats/],
    ['resetOffsetByTime -g tenants -t chats -s 0 --dry-run', 0, /8 lite topics.*replays up to 9/],
    ['skipAccumulatedMessage -g pull -t orders -l a', 2, /needs a lite group/],
  ])('%s exits with %i', async (line, code, text) => {
    expect(await scene.run(line)).toEqual({ code, text: expect.stringMatching(text) });
    expect(await progress('tenants')).toMatchObject({ lag: 0 });
  });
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
