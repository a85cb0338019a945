import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { nodeHost, silentLog } from '@batonmq/host';
import { Trash } from './trash';

const { files, random } = nodeHost(silentLog);
const due: (() => void)[] = [];
const timers = {
  after: (_: number, task: () => void) => {
    due.push(task);
    return () => due.splice(0);
  },
};
const newTrash = (): Trash => new Trash({ files, random, timers, log: silentLog } as never, `${root}/trash`);
let root: string;

beforeEach(() => {
  root = mkdtempSync(`${tmpdir()}/trash-`);
  for (let id = 0; id < 40; id++) files.makeDirs(`${root}/topic/${id}`);
});
afterEach(() => rmSync(root, { recursive: true }));

it('frees the path at once, and removes its queues in steps, also after a restart', () => {
  const first = newTrash();
  first.discard(root, 'topic');
  expect(files.list(root)).toEqual(['trash']);
  due.shift()?.();
  first.stop();
  expect(files.list(`${root}/trash/${files.list(`${root}/trash`)[0]}`)).toHaveLength(32);
  newTrash().empty();
  while (due.length > 0) due.shift()?.();
  expect(files.list(`${root}/trash`)).toEqual([]);
});

it('removes a directory that it cannot move', () => {
  files.replace(`${root}/trash`, 'not a directory');
  newTrash().discard(root, 'topic');
  expect(files.list(root)).toEqual(['trash']);
});
