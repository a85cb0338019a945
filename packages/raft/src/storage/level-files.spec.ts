import type { Files } from '@batonmq/host';
import { MemoryDisk } from '@batonmq/simulator';
import { withPowerLosses } from '../../test/power-loss';
import { checkFiles, isDamage, setAsideStore } from './level-files';

const STORE = '/raft';
const COPIES = '/raft.damaged';
const NOW_MS = 500;
const NAMES = ['000003.log', 'CURRENT', 'DURABLE'];
const CORRUPT = expect.objectContaining({ code: 'CORRUPT' });

/** Each file contains its name. */
function storeWith(names: readonly string[], files: Files = new MemoryDisk().boot()): Files {
  files.makeDirs(STORE);
  files.syncDir('/');
  for (const name of names) files.replace(`${STORE}/${name}`, name);
  return files;
}

function contentsOf(files: Files, directory: string): string[] {
  return files.list(directory).map((name) => String(files.readAll(`${directory}/${name}`)));
}

const failWith = (text: string) => (): never => {
  throw new Error(text);
};

describe('checkFiles', () => {
  it.each(['000003.log', '000005.ldb', '000005.sst', 'DURABLE'])('rejects %s without CURRENT', (name) => {
    expect(() => checkFiles(storeWith([name, 'LOCK']), STORE)).toThrow(CORRUPT);
  });

  it('accepts a store whose creation was interrupted before it had data', () => {
    expect(checkFiles(storeWith(['LOCK', 'LOG', 'MANIFEST-000001']), STORE).size).toBe(0);
  });

  it('returns only the write-ahead logs', () => {
    const files = storeWith([...NAMES, '000002.log.damaged']);

    expect([...checkFiles(files, STORE)]).toEqual([['000003.log', Buffer.from('000003.log')]]);
  });

  it.each([
    ['EIO', CORRUPT],
    ['EACCES', /^EACCES$/],
  ])('fails if reading a write-ahead log fails with %s', (text, expected) => {
    const files = { ...storeWith(NAMES), readAll: failWith(text) };

    expect(() => checkFiles(files, STORE)).toThrow(expected);
  });
});

it.each([
  ['Corruption: bad record length', true],
  ['IO error: 000005.ldb: No such file or directory', true],
  ['IO error: 000003.log: Input/output error', true],
  ['IO error: 000003.log: No space left on device', false],
  ['IO error: LOCK: Permission denied', false],
  ['IO error: CURRENT: Too many open files', false],
])('isDamage of "%s" is %s', (text, expected) => {
  expect(isDamage(new Error(text))).toBe(expected);
});

describe('setAsideStore', () => {
  it('moves every file but lost+found', async () => {
    const files = storeWith([...NAMES, 'lost+found']);

    const copy = await setAsideStore(files, STORE, NOW_MS);

    expect(contentsOf(files, copy)).toEqual(NAMES);
    expect(files.list(STORE)).toEqual(['lost+found']);
  });

  it('never leaves a part of the store that looks intact', async () => {
    await withPowerLosses({
      prepare: (files) => storeWith(NAMES, files),
      change: (files) => setAsideStore(files, STORE, NOW_MS),
      check(files, isComplete) {
        const left = files.list(STORE).filter((name) => NAMES.includes(name));
        if (isComplete) expect(files.list(STORE)).toEqual([]);
        if (left.length > 0 && left.length < NAMES.length) expect(() => checkFiles(files, STORE)).toThrow(CORRUPT);
      },
    });
  });

  it('leaves a store that counts as damaged if it fails after moving one file', async () => {
    const files = storeWith(NAMES);
    const failing: Files = {
      ...files,
      readAll: failWith('EACCES'),
      rename(from, to) {
        if (from.endsWith('CURRENT')) throw new Error('EACCES');
        files.rename(from, to);
      },
    };

    await expect(setAsideStore(failing, STORE, NOW_MS)).rejects.toThrow('EACCES');

    expect(() => checkFiles(files, STORE)).toThrow(CORRUPT);
  });

  it('keeps the three newest copies', async () => {
    const files = storeWith(NAMES);
    for (const ms of [100, 200, 300, 400]) files.makeDirs(`${COPIES}/${ms}`);

    await setAsideStore(files, STORE, NOW_MS);

    expect(files.list(COPIES)).toEqual(['300', '400', '500']);
  });

  it('resumes an interrupted move into the same copy, and displaces no other', async () => {
    const files = storeWith([...NAMES, 'DAMAGED']);
    for (const ms of [100, 200, 300]) files.makeDirs(`${COPIES}/${ms}`);

    await setAsideStore(files, STORE, NOW_MS);

    expect(files.list(COPIES)).toEqual(['100', '200', '300']);
    expect(contentsOf(files, `${COPIES}/300`)).toEqual(NAMES);
  });

  describe('of a mount point', () => {
    function mounted(): Files {
      const files = storeWith(NAMES);
      return {
        ...files,
        removeTree: files.remove,
        rename(from, to) {
          if (from.startsWith(COPIES) !== to.startsWith(COPIES)) throw new Error('EXDEV');
          files.rename(from, to);
        },
      };
    }

    it('copies the files before it removes them', async () => {
      const files = mounted();

      const copy = await setAsideStore(files, STORE, NOW_MS);

      expect(contentsOf(files, copy)).toEqual(NAMES);
      expect(files.list(STORE)).toEqual([]);
    });

    it('removes files that are unreadable', async () => {
      const files = { ...mounted(), readAll: failWith('EIO') };

      await setAsideStore(files, STORE, NOW_MS);

      expect(files.list(STORE)).toEqual([]);
    });

    it('keeps intact files that it cannot copy', async () => {
      const files = { ...mounted(), readAll: failWith('EACCES') };

      await expect(setAsideStore(files, STORE, NOW_MS)).rejects.toThrow('EACCES');

      expect(files.list(STORE)).toEqual(expect.arrayContaining(NAMES));
    });
  });
});
