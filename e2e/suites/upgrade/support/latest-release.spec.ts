import { execFileSync, spawnSync } from 'node:child_process';
import { RELEASED_COMMIT, latestRelease } from './latest-release';
import { withTemporaryDirectory } from '../../../harness/paths';

const withGit = spawnSync('git', ['--version']).status === 0 ? it : it.skip;
const SETTINGS = ['user.name=test', 'user.email=test@localhost', 'commit.gpgsign=false', 'tag.gpgsign=false'];

withGit('takes the highest release before this commit (needs git)', () =>
  withTemporaryDirectory('tags', async (cwd) => {
    const git = (...args: string[]) =>
      execFileSync('git', [...SETTINGS.flatMap((one) => ['-c', one]), ...args], { cwd, stdio: 'ignore' });
    const commitWith = (tag: string): void => {
      git('commit', '--allow-empty', '-m', tag);
      git('tag', tag);
    };
    git('init');
    commitWith('v0.9.0');
    expect(latestRelease(cwd)).toBe(RELEASED_COMMIT);

    for (const tag of ['v0.10.0', 'v0.11.0-rc.1', 'v0.11.0', 'v0.12.0']) commitWith(tag);
    git('checkout', 'v0.11.0');
    expect(latestRelease(cwd)).toBe('v0.10.0');
  }),
);
