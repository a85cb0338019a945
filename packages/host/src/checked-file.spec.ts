import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { CheckedFile } from './checked-file';
import { nodeHost } from './node/node-host';

const directory = mkdtempSync(`${tmpdir()}/checked-file-`);
const host = nodeHost();
const VALUE = { offset: 4711, names: ['a,b', 'ü]'] };
const fileAt = (name: string, kind = 'test') => new CheckedFile<object>(host, `${directory}/${name}`, kind);
afterAll(() => rmSync(directory, { recursive: true }));

it('replaces the file only when the staged version is committed', async () => {
  const file = fileAt('staged');
  const staged = await file.stage(VALUE);
  expect(file.read()).toBe('missing');
  await staged.commit();
  expect(file.read()).toEqual(VALUE);
  expect(statSync(file.path).size).toBe(staged.bytes);
});

it('overwrites longer content with one sector', async () => {
  const file = fileAt('in-place');
  for (const value of [['x'.repeat(1000)], VALUE, []]) {
    await file.overwrite(value);
    expect(file.read()).toEqual(value);
  }
  expect(statSync(file.path).size).toBe(512);
});

it('takes no changed, cut or zeroed content, and none of another kind, for a value', () => {
  const file = fileAt('damaged');
  const intact = file.encode(VALUE);
  const contents = [Buffer.alloc(intact.length), fileAt('other', 'other').encode(VALUE)];
  // The final newline carries no information.
  for (let at = 0; at < intact.length - 1; at += 1) {
    contents.push(intact.subarray(0, at));
    for (let bit = 1; bit < 256; bit *= 2) {
      contents.push(Buffer.from(intact).fill(intact.readUInt8(at) ^ bit, at, at + 1));
    }
  }
  for (const content of contents) {
    writeFileSync(file.path, content);
    expect(file.read()).toBe('damaged');
  }
});
