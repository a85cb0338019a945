import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, codeOf, nodeHost, silentLog } from '@batonmq/host';
import { Controller } from '../src';
import { RaftConsensus } from '../src/raft/raft-consensus';

/** A deeper run tries each kind with each damage in each situation; otherwise, a sample. A lone controller gets all. */
const IS_DEEP = Number(process.env['BATONMQ_DEPTH'] ?? 1) > 1;
const TIMEOUT_MS = 120_000;

/** Every kind of file below controllerStorePath. */
const KINDS: Readonly<Record<string, RegExp>> = {
  'the write-ahead log': /^raft-n\d\/\d+\.log$/,
  'a table': /^raft-n\d\/\d+\.ldb$/,
  MANIFEST: /^raft-n\d\/MANIFEST-\d+$/,
  CURRENT: /^raft-n\d\/CURRENT$/,
  DURABLE: /^raft-n\d\/DURABLE$/,
  LOCK: /^raft-n\d\/LOCK$/,
  "LevelDB's diagnostics": /^raft-n\d\/LOG(\.old)?$/,
  'the list at the last start': /^raft-n\d\.peers$/,
  'the marker of a rejoining controller': /^raft-n\d\.returning$/,
};
/** Never read again. */
const EVIDENCE = /^raft-n\d\.damaged\/|\.(log|ldb)\.damaged$/;

type Damage = (path: string, older: Buffer) => void;

/** Changes the file in place, so that open handles see it. */
const rewriting =
  (change: (bytes: Buffer, middle: number, older: Buffer) => Buffer): Damage =>
  (path, older) => {
    const before = fs.readFileSync(path);
    const bytes = change(before, before.length >> 1, older);
    fs.writeFileSync(path, bytes, { flag: 'r+' });
    fs.truncateSync(path, bytes.length);
  };

const DAMAGES: Readonly<Record<string, Damage>> = {
  'a flipped bit': rewriting((bytes, at) => bytes.map((byte, index) => (index === at ? byte ^ 1 : byte)) as Buffer),
  'a zeroed block': rewriting((bytes, at) => bytes.fill(0, at, Math.min(bytes.length, at + 512))),
  truncation: rewriting((bytes, at) => bytes.subarray(0, at)),
  deletion: (path) => fs.rmSync(path),
  'an older version': rewriting((_bytes, _at, older) => older),
  'a read error': (path) => {
    fs.rmSync(path);
    // Reading its first page fails with EIO.
    if (fs.existsSync('/proc/self/mem')) fs.symlinkSync('/proc/self/mem', path);
    else fs.mkdirSync(path);
  },
};

async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = Date.now() + TIMEOUT_MS / 2; !(await condition());) {
    if (Date.now() > endMs) throw new Error(`not in time: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** A controller on a real disk, whose replicated state is the list of the proposed texts. */
class Member {
  consensus!: RaftConsensus;
  applied: string[] = [];
  readonly directory = fs.mkdtempSync(join(tmpdir(), 'controller-damage-'));
  private controller: Controller | undefined;

  constructor(
    readonly id: string,
    private readonly peers: string,
  ) {}

  async start(): Promise<void> {
    const host = nodeHost(silentLog);
    const group = { controllerDLegerPeers: this.peers, controllerDLegerSelfId: this.id };
    const keys = { ...group, controllerStorePath: this.directory, jRaftElectionTimeoutMs: 300 };
    this.applied = [];
    this.consensus = new RaftConsensus(
      host,
      keys,
      { snapshotEveryEntries: 16 },
      {
        apply: (data) => {
          this.applied.push(String(data));
          return data;
        },
        snapshot: () => Buffer.from(JSON.stringify(this.applied)),
        restore: (bytes) => {
          this.applied = JSON.parse(String(bytes)) as string[];
        },
      },
    );
    this.controller = new Controller(host, keys, () => this.consensus);
    await this.controller.start();
  }

  async stop(): Promise<void> {
    await this.controller?.stop();
    this.controller = undefined;
  }

  get leads(): boolean {
    return this.controller !== undefined && this.consensus.status().role === 'leader' && this.consensus.status().ready;
  }

  paths(): string[] {
    const all = fs.readdirSync(this.directory, { recursive: true, encoding: 'utf8' }).sort();
    return all.filter((path) => fs.lstatSync(join(this.directory, path), { throwIfNoEntry: false })?.isFile());
  }

  /** The newest file of a kind. */
  pathOf(kind: string): string | undefined {
    const path = this.paths().findLast((one) => KINDS[kind]!.test(one));
    return path === undefined ? undefined : join(this.directory, path);
  }

  read(kind: string): Buffer {
    const path = this.pathOf(kind);
    return path === undefined ? Buffer.alloc(0) : fs.readFileSync(path);
  }

  metric(name: string): unknown {
    const metrics = this.consensus.metrics();
    return metrics.find((metric) => metric.name === `batonmq_controller_store_${name}`)!.read();
  }
}

let members: Member[] = [];
let committed: string[] = [];

const leader = (): Member | undefined => members.find((member) => member.leads);

async function commit(count: number): Promise<void> {
  for (let n = 0; n < count; n++) {
    const text = `${committed.length}`.padEnd(100, '.');
    const proposal = (): Promise<unknown> | undefined => leader()?.consensus.propose(Buffer.from(text));
    await until('a commit', async () => (await proposal()?.catch(() => undefined)) !== undefined);
    committed.push(text);
  }
}

async function startGroup(size: number): Promise<void> {
  const peers = (await freePorts(size)).map((port, n) => `n${n}-127.0.0.1:${port}`).join(';');
  members = Array.from({ length: size }, (_, n) => new Member(`n${n}`, peers));
  committed = [];
  for (const member of members) await member.start();
  await commit(20);
  await whole();
}

/** Every member votes and has everything. */
function whole(): Promise<void> {
  const isWhole = ({ consensus, applied }: Member): boolean => {
    const { role, configuration } = consensus.status();
    const { voters, outgoing } = configuration;
    const votes = role !== 'stopped' && voters.length === members.length && outgoing.length === 0;
    return votes && committed.every((text) => applied.includes(text));
  };
  return until('a whole group', () => leader() !== undefined && members.every(isWhole));
}

/** @param wanted whether the member is to lead or to follow */
function lead(member: Member, wanted = true): Promise<void> {
  const { id } = wanted ? member : members.find((other) => other !== member)!;
  return until('a change of leader', async () => {
    if (leader()?.id === id) return true;
    const transfer = leader()?.consensus['node'].transferLeadership(id);
    await transfer?.catch(() => {});
    return false;
  });
}

/** Gives the member a file of each kind. @returns an older version of one */
async function age(member: Member, kind: string): Promise<Buffer> {
  const older = member.read(kind);
  await member.stop();
  // It exists only for seconds, and a crash can leave it.
  if (kind.includes('marker')) fs.writeFileSync(join(member.directory, `raft-${member.id}.returning`), 'rejoining\n');
  // Opening turns the write-ahead log into a table.
  await member.start();
  await commit(6);
  await whole();
  const isKnown = (path: string): boolean => [...Object.values(KINDS), EVIDENCE].some((one) => one.test(path));
  expect(member.paths().filter((path) => !isKnown(path))).toEqual([]);
  return older;
}

afterEach(async () => {
  for (const member of members) await member.stop();
  for (const { directory } of members) fs.rmSync(directory, { recursive: true });
});

const CASES = Object.keys(KINDS).flatMap((kind) => Object.keys(DAMAGES).map((damage) => [kind, damage] as const));
const SITUATIONS = ['stopped leader', 'running follower', 'stopped follower', 'running leader'];
const IN_GROUP = CASES.flatMap((one) => SITUATIONS.map((situation) => [...one, situation] as const));

it.each(IN_GROUP.filter((_, n) => IS_DEEP || n % 27 === 0))(
  '%s with %s on a %s: the group is whole again, and loses nothing under that controller',
  async (kind, damage, situation) => {
    await startGroup(3);
    const member = members[0]!;
    const older = await age(member, kind);
    await lead(member, situation.endsWith('leader'));
    if (situation.startsWith('stopped')) await member.stop();
    // The controller removes its marker by itself.
    const path = member.pathOf(kind);
    if (path !== undefined || !kind.includes('marker')) DAMAGES[damage]!(path!, older);
    await commit(3);
    if (situation.startsWith('stopped')) await member.start();
    // A running controller reads its store again only after a failure.
    else member.consensus['node']['driver']['fail'](new Error('a write failed'));
    await commit(1);
    await whole();
    await lead(member);
    await commit(1);
    expect([...new Set(member.applied)]).toEqual(committed);
    expect(member.metric('damaged')).toBe(0);
    // A heartbeat from before the readmission can reach the emptied store, which is then replaced again.
    const copies = new Set(member.paths().flatMap((one) => /\.damaged\/\d+\//.exec(one) ?? []));
    expect(member.metric('replacements_total')).toBe(copies.size);
  },
  TIMEOUT_MS,
);

it.each(CASES.filter(([kind]) => !kind.includes('marker')))(
  '%s with %s: a lone controller has everything, or does not start',
  async (kind, damage) => {
    await startGroup(1);
    const member = members[0]!;
    const older = await age(member, kind);
    await member.stop();
    DAMAGES[damage]!(member.pathOf(kind)!, older);
    const start = (): Promise<string | undefined> => member.start().then(() => 'started', codeOf);
    const outcome = await start();
    if (outcome === 'started') await until('it leads', () => member.leads);
    // Trying again must not make the damage pass.
    const found = outcome === 'started' ? [...new Set(member.applied)] : [outcome, await start()];
    expect([committed, ['STORE_DAMAGED', 'STORE_DAMAGED']]).toContainEqual(found);
  },
  TIMEOUT_MS,
);

it(
  'a follower that is restored from a copy of its disk sets the copy aside and rejoins',
  async () => {
    await startGroup(3);
    const member = members[0]!;
    const store = join(member.directory, 'raft-n0');
    const copy = join(member.directory, 'copy');
    await lead(member, false);
    await member.stop();
    fs.cpSync(store, copy, { recursive: true });
    await member.start();
    await commit(3);
    await whole();
    // Only a leader that has received the acknowledgements can miss the entries.
    await until(
      'its acknowledgements',
      () =>
        leader()
          ?.consensus.status()
          .followers.every(({ lag }) => lag === 0) === true,
    );
    await member.stop();
    fs.rmSync(store, { recursive: true });
    fs.renameSync(copy, store);
    await member.start();
    await whole();
    await lead(member);
    await commit(1);
    expect([...new Set(member.applied)]).toEqual(committed);
  },
  TIMEOUT_MS,
);

it(
  'without a leader, a damaged store stays in place and does not help an empty one to start a new group',
  async () => {
    await startGroup(3);
    const [damaged, empty, intact] = members as [Member, Member, Member];
    for (const member of members) await member.stop();
    fs.rmSync(damaged.pathOf('CURRENT')!);
    fs.rmSync(join(empty.directory, 'raft-n1'), { recursive: true });
    const before = damaged.paths();
    await damaged.start();
    await empty.start();
    const queries = jest.spyOn(empty.consensus['readmission'] as never as { queryAll(): unknown }, 'queryAll');
    const stored = (): string[] => empty.paths().filter((path) => !path.endsWith('.peers'));
    await until('it has asked repeatedly', () => queries.mock.calls.length > 3 || stored().length > 0);
    expect(stored()).toEqual([]);
    await intact.start();
    await until('it waits for readmission', () => empty.consensus.status().problem !== undefined);
    expect([damaged.metric('damaged'), damaged.paths(), leader()]).toEqual([1, before, undefined]);
  },
  TIMEOUT_MS,
);
