import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { canonicalPath, checkRequestedPath } from './paths';

const root = mkdtempSync(join(tmpdir(), 'container-paths-'));
const check = (path: string): string =>
  checkRequestedPath(nodeHost(silentLog).files, `${root}/${path}`, [join(root, 'conf')]);

beforeAll(() => {
  for (const name of ['conf/..data', 'conf/directory.conf', 'conf-other']) {
    mkdirSync(join(root, name), { recursive: true });
  }
  for (const name of ['conf/a.conf', 'conf/a.sh', 'conf/..data/b.conf', 'conf-other/a.conf']) {
    writeFileSync(join(root, name), 'brokerName=a\n');
  }
  writeFileSync(join(root, 'conf/secret.conf'), 'password=hunter2\n');
  symlinkSync('..data/b.conf', join(root, 'conf/b.conf'));
  symlinkSync('../conf-other/a.conf', join(root, 'conf/link.conf'));
  symlinkSync('conf', join(root, 'alias'));
});
afterAll(() => rmSync(root, { recursive: true }));

it.each(['conf/a.conf', 'conf/b.conf'])('accepts %s', (path) => {
  expect(check(path)).toBe(join(root, path));
});

it.each([
  ['conf/../conf-other/a.conf', 'PATH_FORBIDDEN'],
  ['conf-other/missing.conf', 'PATH_FORBIDDEN'],
  ['conf/..data/b.conf', 'PATH_FORBIDDEN'],
  ['conf/a.sh', 'PATH_FORBIDDEN'],
  ['conf/a.sh\0.conf', 'PATH_FORBIDDEN'],
  ['conf/link.conf', 'PATH_FORBIDDEN'],
  ['conf/directory.conf', 'PATH_FORBIDDEN'],
  ['conf/secret.conf', 'PATH_FORBIDDEN'],
  ['conf/missing.conf', 'CONFIG_NOT_FOUND'],
])('rejects %j with %s', (path, code) => {
  expect(() => check(path)).toThrow(expect.objectContaining({ code, message: expect.not.stringContaining('hunter2') }));
});

it('resolves the links of a path that does not exist yet', () => {
  expect(canonicalPath(join(root, 'alias/new/store'))).toBe(canonicalPath(join(root, 'conf/new/store')));
});
