import { chmodSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { NodeFiles } from './files';

const describeOnPosix = process.platform === 'win32' ? describe.skip : describe;

describeOnPosix('the modes of new files', () => {
  const files = new NodeFiles();
  const root = mkdtempSync(`${tmpdir()}/modes-`);
  afterAll(() => rmSync(root, { recursive: true }));
  const modeOf = (name: string) => statSync(`${root}/${name}`).mode & 0o777;

  it('give other accounts nothing, and the group what the umask allows', () => {
    files.makeDirs(`${root}/store/commitlog`);
    files.open(`${root}/store/log`, 'create').close();
    files.replace(`${root}/store/topics.json`, '{}');
    const allowed = ~process.umask();
    expect(['store', 'store/commitlog'].map(modeOf)).toEqual([0o770 & allowed, 0o770 & allowed]);
    expect(['store/log', 'store/topics.json'].map(modeOf)).toEqual([0o660 & allowed, 0o660 & allowed]);
  });

  it('follow those of a file that they replace', () => {
    files.replace(`${root}/broker.conf`, 'a=1');
    chmodSync(`${root}/broker.conf`, 0o644);
    files.replace(`${root}/broker.conf`, 'a=2');
    expect(modeOf('broker.conf')).toBe(0o644 & ~process.umask());
  });
});
