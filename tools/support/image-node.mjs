import { spawnSync } from 'node:child_process';

/** A release of the Node.js version in deploy/docker/Dockerfile. It is exact, so that a run can be repeated. */
export const IMAGE_NODE_VERSION = '26.15.1';

/**
 * Returns if this process has the image's major version of Node.js. Otherwise, fetches that version from the npm
 * registry, runs the same command on it, and exits with its code. Needs Linux.
 */
export function continueOnImageNode() {
  if (Number.parseInt(process.versions.node) === Number.parseInt(IMAGE_NODE_VERSION)) return;
  const release = `node-linux-${process.arch}@${IMAGE_NODE_VERSION}`;
  process.stderr.write(`this is Node.js ${process.versions.node}; continuing on the image's version, ${release}\n`);
  const args = ['exec', '--yes', `--package=${release}`, '--', 'node', ...process.argv.slice(1)];
  const { status, error } = spawnSync('npm', args, { stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exit(status ?? 1);
}
