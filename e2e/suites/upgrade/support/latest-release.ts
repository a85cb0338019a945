import { spawnSync } from 'node:child_process';

/** The tag to upgrade from, or why there is none. */
export type LatestRelease = { readonly tag: string } | { readonly tag?: undefined; readonly reason: string };

/** Release candidates, such as `v1.2.3-rc.1`, promise no upgrade. */
const RELEASE_TAG = /^v\d+\.\d+\.\d+$/;

/**
 * Finds the highest release tag among the ancestors of a clone's HEAD. A tag on HEAD does not count: the release
 * workflow runs on the tag that it publishes, and must test the upgrade to it.
 */
export function latestRelease(clone: string): LatestRelease {
  const git = (...args: string[]) => spawnSync('git', args, { cwd: clone, encoding: 'utf8' });
  const { status, stdout } = git('tag', '--merged', 'HEAD', '--no-contains', 'HEAD', '--sort=-version:refname');
  if (status !== 0) return { reason: 'git cannot list the tags of this directory' };
  const tag = stdout.split('\n').find((name) => RELEASE_TAG.test(name));
  if (tag !== undefined) return { tag };
  const isShallow = git('rev-parse', '--is-shallow-repository').stdout.trim() === 'true';
  return { reason: `no release tag precedes this commit${isShallow ? ' in this shallow clone' : ''}` };
}
