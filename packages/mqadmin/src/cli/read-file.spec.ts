import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { TOPIC_KEYS } from '@batonmq/admin/internals';
import { readList } from './read-file';

const directory = mkdtempSync(`${tmpdir()}/read-file-`);
afterAll(() => rmSync(directory, { recursive: true }));

function read(content: string | Buffer) {
  const notes: string[] = [];
  writeFileSync(`${directory}/topics.json`, content);
  return { topics: readList({ printNote: (line) => notes.push(line) }, `${directory}/topics.json`, TOPIC_KEYS), notes };
}

it.each(['utf8', 'utf16le'] as const)('reads a list in %s with a byte order mark', (encoding) => {
  expect(read(Buffer.from('\uFEFF[{"topicName":"a"}]', encoding))).toEqual({ topics: [{ topicName: 'a' }], notes: [] });
});

it('reports an unknown key once', () => {
  const { notes } = read('[{"topicName":"a","owner":"x"},{"topicName":"b","owner":"y"}]');
  expect(notes).toEqual([expect.stringMatching(/unknown key "owner" in .* is ignored/)]);
});

it('refuses a misspelt key, whose setting would get its default', () => {
  expect(() => read('[{"topicName":"a","WriteQueueNums":4}]')).toThrow('did you mean writeQueueNums?');
});

it.each(['null', '"n/a"', '""', '1.5'])('refuses the queue count %s', (count) => {
  expect(() => read(`[{"topicName":"a","readQueueNums":${count}}]`)).toThrow(`expected an integer, found ${count}`);
});

it('accepts a queue count in quotes', () => {
  expect(read('[{"topicName":"a","readQueueNums":"4","writeQueueNums":4}]').topics).toHaveLength(1);
});
