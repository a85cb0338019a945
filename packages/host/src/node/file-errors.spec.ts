import { silentLog } from './log';
import { NodeFiles } from './files';

const fs = process.getBuiltinModule('node:fs');
const os = process.getBuiltinModule('node:os');

let directory: string;
beforeEach(() => {
  directory = fs.mkdtempSync(`${os.tmpdir()}/file-errors-`);
});
afterEach(() => {
  jest.restoreAllMocks();
  fs.rmSync(directory, { recursive: true });
});

/** Throws what Node.js throws for an error number that libuv has no name for. */
const failingWith = (errno: number) => (): never => {
  throw Object.assign(new Error('UNKNOWN: unknown error'), { code: 'UNKNOWN', errno: -errno });
};

it.each([
  ['writeSync', 'EDQUOT', 'DISK_FULL'],
  ['readSync', 'EBADMSG', 'FILE_UNREADABLE'],
] as const)('a %s that fails with %s is reported as %s', (call, name, code) => {
  const file = new NodeFiles().open(`${directory}/data`, 'create');
  jest.spyOn(fs, call).mockImplementationOnce(failingWith(os.constants.errno[name]));

  expect(() => file[call](Buffer.alloc(1), 0, 1, 0)).toThrow(expect.objectContaining({ code }));
  file.close();
});

it('logs the failure of a close that had to wait for a sync', async () => {
  const logged = Promise.withResolvers<unknown>();
  const file = new NodeFiles({ ...silentLog, error: logged.resolve }).open(`${directory}/data`, 'create');
  const { closeSync } = fs;
  jest.spyOn(fs, 'closeSync').mockImplementationOnce((fd) => {
    closeSync(fd);
    failingWith(os.constants.errno.EDQUOT)();
  });

  const synced = file.datasync();
  file.close();
  await synced;

  expect(await logged.promise).toMatchObject({ code: 'DISK_FULL' });
});
