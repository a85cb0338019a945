import { readLines } from './read-lines';

jest.mock('node:v8', () => ({ getHeapStatistics: () => ({ heap_size_limit: 8000 }) }));

it('refuses a line that the heap could not hold as soon as it has that length', async () => {
  let chunkCount = 0;
  async function* chunks(): AsyncGenerator<Buffer> {
    yield Buffer.from(`${'a'.repeat(1000)}\n`);
    while (++chunkCount < 100) yield Buffer.alloc(400, 'b');
  }
  const lengths: number[] = [];
  const readAll = async (): Promise<void> => {
    for await (const lines of readLines(chunks())) for (const line of lines) lengths.push(line().length);
  };
  await expect(readAll()).rejects.toThrow(/at most 1000 bytes.*max-old-space-size/);
  expect([lengths, chunkCount]).toEqual([[1000], 3]);
});
