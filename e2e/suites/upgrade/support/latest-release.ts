import { spawnSync } from 'node:child_process';

/** The commit of main that counts as released until there is a tag. */
export const FIRST_RELEASE = '6017abda064df476479c696719480945b0fbe3f5';

/** Release candidates, such as `v1.2.3-rc.1`, promise no upgrade. */
const RELEASE_TAG = /^v\d+\.\d+\.\d+$/;

/**
 * Finds the highest release tag among the ancestors of a clone's HEAD. A tag on HEAD does not count: the release
 * workflow runs on the tag that it publishes, and must test the upgrade to it.
 * @returns FIRST_RELEASE if there is none
 */
export function latestRelease(clone: string): string {
  const args = ['tag', '--merged', 'HEAD', '--no-contains', 'HEAD', '--sort=-version:refname'];
  const { status, stdout } = spawnSync('git', args, { cwd: clone, encoding: 'utf8' });
  const tags = status === 0 ? stdout.split('\n') : [];
  return tags.find((name) => RELEASE_TAG.test(name)) ?? FIRST_RELEASE;
}
