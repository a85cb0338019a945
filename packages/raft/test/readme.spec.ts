import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { freePorts } from '@batonmq/host';
import * as hostModule from '@batonmq/host';
import * as ts from 'typescript';
import * as raft from '../src/index';

const readme = readFileSync(join(__dirname, '../README.md'), 'utf8');
const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ESNext };

it('the example of the README runs unmodified', async () => {
  const [port] = await freePorts(1);
  const example = (/```ts\n([\s\S]*?)```/.exec(readme)?.[1] ?? '').replaceAll('9870', String(port));
  const body = `exports.run = async () => {\n${example.replace(/^import .*/gm, '')}\n}`;
  const code = ts.transpileModule(body, { compilerOptions }).outputText;
  const directory = mkdtempSync(join(tmpdir(), 'raft-readme-'));
  const printed: string[] = [];
  const names = {
    ...raft,
    nodeHost: () => hostModule.nodeHost(hostModule.silentLog),
    directory,
    console: { log: (text: string) => void printed.push(text) },
    exports: {} as { run?: () => Promise<void> },
  };
  new Function(...Object.keys(names), code)(...Object.values(names));
  await names.exports.run?.();
  rmSync(directory, { recursive: true, force: true });
  expect(printed).toEqual(['5']);
});

function transportOfReadme(): raft.RaftTransport {
  const example = /## Replacing the transport[\s\S]*?```ts\n([\s\S]*?)```/.exec(readme)?.[1] ?? '';
  const code = ts.transpileModule(example, { compilerOptions }).outputText;
  const load = (name: string): unknown => (name === '@batonmq/raft' ? raft : jest.requireActual(name));
  return new Function('require', 'exports', `${code}\nreturn new HttpTransport();`)(load, {}) as raft.RaftTransport;
}

/** Proposes at every node until one of them leads and commits. @returns that node */
async function commit(nodes: readonly raft.RaftNode[], text: string): Promise<raft.RaftNode> {
  while (nodes.some((node) => node.status().role !== 'stopped')) {
    const outcomes = await Promise.allSettled(nodes.map((node) => node.propose(Buffer.from(text))));
    const leader = nodes.find((_, at) => outcomes[at]?.status === 'fulfilled');
    if (leader !== undefined) return leader;
    await setTimeout(20);
  }
  throw new Error(`all nodes stopped before they committed '${text}'`);
}

describe("three nodes with the README's transport", () => {
  let nodes: raft.RaftNode[] = [];
  afterEach(() => Promise.all(nodes.map((node) => node.stop())));

  it('replicate, and replace their leader', async () => {
    const host = hostModule.nodeHost(hostModule.silentLog);
    const peers = (await freePorts(3)).map((port, at) => ({ id: `n${at}`, address: `127.0.0.1:${port}` }));
    const applied = peers.map(() => new Set<string>());
    nodes = peers.map(({ id }, at) => {
      const apply = (data: Buffer): Buffer => {
        applied[at]?.add(String(data));
        return data;
      };
      return new raft.RaftNode({
        host,
        id,
        group: 'http',
        peers,
        storage: new raft.MemoryStorage(),
        transport: transportOfReadme(),
        machine: { apply, snapshot: () => Buffer.alloc(0), restore: () => {} },
        electionTimeoutMs: 300,
        heartbeatMs: 50,
      });
    });
    await hostModule.startAll(nodes);

    const first = await commit(nodes, 'before');
    await first.stop();
    const second = await commit(nodes, 'after');

    expect(applied[nodes.indexOf(second)]).toEqual(new Set(['before', 'after']));
  });
});
