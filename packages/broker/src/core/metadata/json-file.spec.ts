import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { JsonFile } from './json-file';

describe('JsonFile', () => {
  let disk: Map<string, string>;
  const make = (): JsonFile => {
    const files = {
      makeDirs: () => {},
      readAll: (path: string) => (disk.has(path) ? Buffer.from(disk.get(path) as string) : undefined),
      stat: (path: string) => disk.get(path),
      open: (path: string) => ({
        truncateSync() {},
        writeSync: (bytes: Buffer) => disk.set(path, String(bytes)),
        datasync() {},
        close() {},
      }),
      rename: (from: string, to: string) => disk.set(to, disk.get(from) as string).delete(from),
      syncDirs() {},
    };
    return new JsonFile({ files: files as unknown as Files, log: silentLog }, '/t.json');
  };

  it.each([
    ['nothing', {}, undefined],
    ['an empty file', { '/t.json': '' }, undefined],
    ['the file', { '/t.json': '{"a":1}', '/t.json.bak': '{"a":0}' }, { a: 1 }],
    ['its .bak when it is gone', { '/t.json.bak': '{"a":0}' }, { a: 0 }],
    ['its .bak when it is empty', { '/t.json': '', '/t.json.bak': '{"a":0}' }, { a: 0 }],
    ['its .bak when it is damaged', { '/t.json': '{"a":', '/t.json.bak': '{"a":0}' }, { a: 0 }],
  ])('reads %s', (_what, content, expected) => {
    disk = new Map(Object.entries(content));
    expect(make().read()).toEqual(expected);
  });

  it('throws on a corrupt file instead of starting empty', () => {
    disk = new Map([['/t.json', '{"a":']]);
    expect(() => make().read()).toThrow(expect.objectContaining({ code: 'METADATA_UNREADABLE' }) as Error);
  });

  it('keeps the former content as .bak', async () => {
    disk = new Map();
    const file = make();
    await file.save({ a: 1 });
    expect([...disk.keys()]).toEqual(['/t.json']);
    await file.save({ a: 2 });
    expect(Object.fromEntries(disk)).toEqual({ '/t.json': '{"a":2}', '/t.json.bak': '{"a":1}' });
  });

  it('does not overwrite a valid .bak with a corrupt file', async () => {
    disk = new Map([
      ['/t.json', '{"a":'],
      ['/t.json.bak', '{"a":0}'],
    ]);
    const file = make();
    file.read();
    await file.save({ a: 1 });
    expect(Object.fromEntries(disk)).toEqual({ '/t.json': '{"a":1}', '/t.json.bak': '{"a":0}' });
    await file.save({ a: 2 });
    expect(disk.get('/t.json.bak')).toBe('{"a":1}');
  });

  it('serializes concurrent saves and keeps the previous one as .bak', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'batonmq-json-'));
    try {
      const file = new JsonFile(nodeHost(silentLog), join(directory, 't.json'));
      await Promise.all([{ a: 'the longest of them' }, { a: 2 }, { a: 3 }].map((value) => file.save(value)));
      const content = readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]);
      expect(content).toEqual([
        ['t.json', '{"a":3}'],
        ['t.json.bak', '{"a":2}'],
      ]);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
