import { RaftLog } from './log';

it('keeps no more memory than the data of an entry', () => {
  const log = new RaftLog({ index: 0, term: 0 }, []);
  const entry = { index: 1, term: 1, kind: 'data', data: Buffer.from('elect') } as const;
  log.append([entry]);
  const [kept] = log.range(0, 1);
  expect(kept).toEqual(entry);
  expect(kept?.data.buffer.byteLength).toBe(5);
});
