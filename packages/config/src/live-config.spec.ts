import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { HostError, nodeHost, silentLog } from '@batonmq/host';
import { ConfigError } from './config-error';
import { LiveConfig } from './live-config';
import { int, text } from './key-spec';
import { schema } from './schema';

const keys = schema('test', {
  timeout: int(5, { live: true, doc: 'x' }),
  port: int(1, { doc: 'x' }),
  password: text('', { secret: true, doc: 'x' }),
  directory: text('/data', { fileOnly: true, doc: 'x' }),
});

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(`${tmpdir()}/live-config-`);
});
afterEach(() => rmSync(directory, { recursive: true }));

function setUp(content?: string | Buffer, checkStart?: (values: { port: number; timeout: number }) => void) {
  const { files } = nodeHost(silentLog);
  const path = `${directory}/x.conf`;
  if (content !== undefined) writeFileSync(path, content);
  const config = new LiveConfig(
    { files, log: silentLog },
    {
      schemas: [keys],
      values: { timeout: 5, port: 1, password: 'secret', directory: '/data' },
      file: path,
      blackList: ['home'],
      checkStart,
    },
  );
  return { config, files, file: (suffix = '') => files.readAll(path + suffix)?.toString() };
}

describe('LiveConfig', () => {
  it('treats a file in UTF-16 as not writable', async () => {
    const bytes = Buffer.from('\uFEFFtimeout=5\n', 'utf16le');
    const { config, files } = setUp(bytes);
    expect((await config.update('timeout=7')).remark).toMatch(/a restart undoes this change.*UTF-8/);
    await expect(config.update('port=2')).rejects.toMatchObject({ code: 'CONFIG_UNWRITABLE' });
    expect(files.readAll(`${directory}/x.conf`)).toEqual(bytes);
  });

  it('refuses what the next start would refuse, together with earlier updates', async () => {
    const { config, file } = setUp('', ({ port, timeout }) => {
      if (port === timeout) throw new ConfigError('CONFIG_INVALID', 'they are equal');
    });
    await config.update('port=7');
    await expect(config.update('timeout=7')).rejects.toThrow('the next start would fail: they are equal');
    await expect(config.update('password=aaclEnable=true')).rejects.toThrow('aclEnable');
    expect(config.values.timeout).toBe(5);
    expect(file()).toBe('port=7\n');
  });

  it('accepts an update although the next start would fail for another reason', async () => {
    const { config } = setUp('aclEnable=true\naclEnable=false\n');
    expect(await config.update('timeout=7')).toMatchObject({ changed: ['timeout'], remark: undefined });
  });

  it('applies live keys immediately to the shared values object', async () => {
    const { config, file } = setUp('# ours\ntimeout = 5\nother=1\n');
    const { values } = config;
    expect(await config.update('timeout=7')).toMatchObject({ changed: ['timeout'], remark: undefined });
    expect(values.timeout).toBe(7);
    expect(file()).toBe('# ours\ntimeout=7\nother=1\n');
    expect(file('.bak')).toContain('timeout = 5');
  });

  it('reports keys that need a restart and keeps their old values until then', async () => {
    const { config, file } = setUp();
    const update = await config.update('port=2\ntimeout=6\ntimeou=1');
    expect(update).toMatchObject({ changed: ['timeout'], afterRestart: ['port'], unknown: ['timeou'] });
    expect(update.remark).toBe('in effect after a restart: port; unknown key timeou is ignored; did you mean timeout?');
    expect(file()).toBe('port=2\ntimeout=6\n');
    expect(config.text()).toBe('directory=/data\nport=1\ntimeout=6\n');
    expect((await config.update('port=1')).afterRestart).toEqual([]);
  });

  it('applies concurrent updates in order', async () => {
    const { config, file } = setUp();
    await Promise.all(['timeout=6', 'port=2', 'timeout=7'].map((line) => config.update(line)));
    expect([config.values.timeout, file()]).toEqual([7, 'timeout=7\nport=2\n']);
  });

  it.each([
    ['is mounted singly', 'rename', 'EBUSY', true],
    ['is in a read-only directory', 'stage', 'EROFS', true],
    ['is on a full disk', 'stage', 'ENOSPC', false],
  ] as const)('overwrites a file only if it can never be replaced: it %s', async (_what, call, code, isUpdated) => {
    const { config, files, file } = setUp('timeout = 5\n');
    jest.spyOn(files, call).mockImplementation(() => {
      throw new HostError('FILE_IO', code, { cause: { code } });
    });
    for (const timeout of [7, 1234567]) {
      const { remark } = await config.update(`timeout=${timeout}`);
      expect([config.values.timeout, file(), remark]).toEqual(
        isUpdated
          ? [timeout, `timeout=${timeout}\n`, undefined]
          : [timeout, 'timeout = 5\n', expect.stringContaining('a restart undoes')],
      );
    }
  });

  describe.each(['EROFS', 'EACCES', 'ENOSPC'])('with a file that cannot be written (%s)', (code) => {
    function setUpUnwritable() {
      const all = setUp('timeout=5\n');
      for (const call of ['stage', 'open'] as const) {
        jest.spyOn(all.files, call).mockImplementation(() => {
          throw new HostError('FILE_IO', code, { cause: { code } });
        });
      }
      return all;
    }

    it.each(['timeout=7', 'timeout=7\nport=1'])('applies %j, and names the file to edit', async (update) => {
      const { config, file } = setUpUnwritable();
      const { remark } = await config.update(update);
      expect(remark).toMatch(/^a restart undoes this change/);
      expect(remark).toContain(`(${code}): to keep it, edit ${directory}/x.conf`);
      expect([config.values.timeout, file()]).toEqual([7, 'timeout=5\n']);
    });

    it('refuses the whole update if a key needs a restart', async () => {
      const { config } = setUpUnwritable();
      await expect(config.update('timeout=7\nport=2')).rejects.toMatchObject({
        code: 'CONFIG_UNWRITABLE',
        message: expect.stringContaining('port would need a restart'),
      });
      expect(config.values).toMatchObject({ timeout: 5, port: 1 });
    });
  });

  it('rejects an oversized update and lists at most ten unknown keys', async () => {
    const { config } = setUp();
    const lines = Array.from({ length: 5000 }, (_, at) => `key${at}=1`);
    const error = expect.objectContaining({ code: 'CONFIG_UNREADABLE' });
    await expect(config.update([...lines, 'x='.padEnd(64 * 1024)].join('\n'))).rejects.toThrow(error);
    const { remark } = await config.update(lines.join('\n'));
    expect(remark).toMatch(/key9 is ignored; 4990 more unknown keys are ignored$/);
  });

  it.each([
    ['home=x', 'CONFIG_FORBIDDEN'],
    ['directory=/tmp', 'CONFIG_FORBIDDEN'],
    ['port=none', 'CONFIG_BAD_VALUE'],
  ])('applies an update atomically: %s', async (line, code) => {
    const { config, file } = setUp('timeout=5\n');
    await expect(config.update(`timeout=9\n${line}`)).rejects.toThrow(expect.objectContaining({ code }));
    expect([config.values.timeout, file()]).toEqual([5, 'timeout=5\n']);
  });
});
