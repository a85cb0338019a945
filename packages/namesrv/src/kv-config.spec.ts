import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { nodeHost, silentLog } from '@batonmq/host';
import { KvConfig } from './kv-config';

describe('kvConfig.json (18.21)', () => {
  const { files } = nodeHost(silentLog);
  let directory: string;
  let path: string;
  beforeEach(() => {
    directory = mkdtempSync(`${tmpdir()}/kv-`);
    path = `${directory}/namesrv/kvConfig.json`;
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const opened = (): KvConfig => {
    const kv = new KvConfig(files, path);
    kv.load();
    return kv;
  };

  it('persists values, including unusual ones, in the RocketMQ format', async () => {
    const kv = opened();
    await kv.put('ORDER_TOPIC_CONFIG', 'TopicOrder', 'broker-a:4;broker-b:4');
    await kv.put('ns:1', 'schlüssel;', 'wert "ü" \\ ☃');
    await kv.put('ns:1', 'gone', 'x');
    await kv.delete('ns:1', 'gone');
    await kv.delete('ns:1', 'never there');
    expect(readFileSync(path, 'utf8')).toBe(
      '{"configTable":{"ORDER_TOPIC_CONFIG":{"TopicOrder":"broker-a:4;broker-b:4"},"ns:1":{"schlüssel;":"wert \\"ü\\" \\\\ ☃"}}}',
    );
    expect(opened().get('ns:1', 'schlüssel;')).toBe('wert "ü" \\ ☃');
  });

  it('keeps a namespace whose last key was deleted, and one whose value was absent', async () => {
    const kv = opened();
    await kv.put('ns', 'k', 'v');
    await kv.delete('ns', 'k');
    await kv.put('empty', 'k', undefined);
    expect([...(opened().namespace('ns') ?? ['missing'])]).toEqual([]);
    expect([...(opened().namespace('empty') ?? ['missing'])]).toEqual([]);
    expect(opened().namespace('other')).toBeUndefined();
  });

  it.each([
    ['torn', '{"configTable":{"a":{"b"'],
    ['no object', '[1'],
    ['null', 'null'],
    ['nonsense', 'x=y'],
  ])('fails to load a file that is %s', (_name, content) => {
    mkdirSync(`${directory}/namesrv`);
    writeFileSync(path, content);
    expect(opened).toThrow(expect.objectContaining({ code: 'KV_CONFIG_UNREADABLE' }));
  });

  it('reads files with nulls and without a table', () => {
    mkdirSync(`${directory}/namesrv`);
    writeFileSync(path, '{"configTable":{"a":null,"b":{"k":null,"l":"v"}}}');
    expect(opened().get('b', 'l')).toBe('v');
    expect(opened().get('b', 'k')).toBeUndefined();
    writeFileSync(path, '{}');
    expect(opened().namespace('a')).toBeUndefined();
  });

  it('takes an empty file for an empty configuration', () => {
    mkdirSync(`${directory}/namesrv`);
    writeFileSync(path, '');

    expect(opened().namespace('ns')).toBeUndefined();
  });

  it('creates no namespace by a deletion', async () => {
    await opened().delete('ns', 'k');

    expect(opened().namespace('ns')).toBeUndefined();
  });

  it('deletes a key whose put is still in progress', async () => {
    const kv = opened();

    await Promise.all([kv.put('ns', 'k', 'v'), kv.delete('ns', 'k')]);

    expect(kv.namespace('ns')?.size).toBe(0);
  });

  describe('above its size limit', () => {
    const MAX_BYTES = 4 * 1024 * 1024;
    beforeEach(() => {
      mkdirSync(`${directory}/namesrv`);
      writeFileSync(path, JSON.stringify({ configTable: { ns: { k: 'v', large: 'x'.repeat(MAX_BYTES) } } }));
    });

    it.each([
      ['a new key', 'ns', 'new', 'v'],
      ['a longer value', 'ns', 'k', 'longer'],
      ['a new namespace without keys', 'new', 'k', undefined],
    ])('rejects %s', async (_change, namespace, key, value) => {
      await expect(opened().put(namespace, key, value)).rejects.toMatchObject({ code: 'KV_CONFIG_FULL' });
    });

    it('still replaces and deletes a value', async () => {
      const kv = opened();

      await kv.put('ns', 'k', 'w');
      expect(kv.get('ns', 'k')).toBe('w');

      await kv.delete('ns', 'k');
      expect(kv.get('ns', 'k')).toBeUndefined();
    });
  });

  it('rolls back a change that it cannot write', async () => {
    const kv = opened();
    await kv.put('ns', 'k', 'v');
    const broken = new KvConfig(
      {
        ...methods(files),
        stage: () => {
          throw new Error('disk full');
        },
      },
      path,
    );
    broken.load();
    await expect(broken.put('ns', 'k', 'w')).rejects.toThrow('disk full');
    await expect(broken.put('new', 'k', 'w')).rejects.toThrow('disk full');
    await expect(broken.delete('ns', 'k')).rejects.toThrow('disk full');
    expect(broken.get('ns', 'k')).toBe('v');
    expect(broken.namespace('new')).toBeUndefined();
  });
});

/** Copies an instance to a plain object that can be spread. */
function methods<T extends object>(of: T): T {
  const bound: Record<string, unknown> = {};
  for (const name of Object.getOwnPropertyNames(Object.getPrototypeOf(of))) {
    const member = (of as Record<string, unknown>)[name];
    if (typeof member === 'function') bound[name] = member.bind(of);
  }
  return { ...of, ...bound } as T;
}
