import { spawnSync } from 'node:child_process';

/** The latest commit that counts as released (docs/decisions/0042-format-version.md), until there is a tag. */
export const RELEASED_COMMIT = 'ca6baecc707f14742fee497121196687a9a5dfcf';

/** Release candidates, such as `v1.2.3-rc.1`, promise no upgrade. */
const RELEASE_TAG = /^v\d+\.\d+\.\d+$/;

/**
 * Finds the highest release tag among the ancestors of a clone's HEAD. A tag on HEAD does not count: the release
 * workflow runs on the tag that it publishes, and must test the upgrade to it.
 * @returns RELEASED_COMMIT if there is none
 */
export function latestRelease(clone: string): string {
  const args = ['tag', '--merged', 'HEAD', '--no-contains', 'HEAD', '--sort=-version:refname'];
  const { status, stdout } = spawnSync('git', args, { cwd: clone, encoding: 'utf8' });
  const tags = status === 0 ? stdout.split('\n') : [];
  return tags.find((name) => RELEASE_TAG.test(name)) ?? RELEASED_COMMIT;
}
