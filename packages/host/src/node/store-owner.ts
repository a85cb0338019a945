import { BatonError } from '../errors';
import { shellWord } from '../shell-word';

// An import would compile to `require`, which fails in an ES module bundle of the client.
const { existsSync, readFileSync, statSync } = process.getBuiltinModule('node:fs');
const { dirname, resolve } = process.getBuiltinModule('node:path');

/**
 * Refuses to let root work on a store that another user owns. Whatever root creates there, even a lock file, would keep
 * that user's server from starting. Other users are never refused, because a volume may be shared through its group.
 * @param directory the store; if it does not exist yet, its closest existing parent decides
 * @param contents paths that a server creates. The first that exists decides instead of `directory`, which may be a
 * mount point with any owner
 * @throws BatonError STORE_OF_ANOTHER_USER, with this process's command line as that user would run it
 */
export function refuseRootOnForeignStore(directory: string, contents: readonly string[] = []): void {
  if (process.geteuid?.() !== 0) return;
  const path = contents.find((one) => existsSync(one)) ?? closestExisting(resolve(directory));
  const { uid, gid } = statSync(path);
  if (uid === 0) return;

  const name = userNameOf(uid);
  const asOwner =
    name === undefined ? `setpriv --reuid ${uid} --regid ${gid} --clear-groups` : `runuser -u ${shellWord(name)} --`;
  const command = process.argv.map(shellWord).join(' ');
  throw new BatonError(
    'STORE_OF_ANOTHER_USER',
    `${resolve(path)} belongs to the user ${name ?? uid}, whose server could not use the files that root would write`,
    { hint: `run: ${asOwner} ${command}` },
  );
}

function closestExisting(path: string): string {
  return existsSync(path) ? path : closestExisting(dirname(path));
}

/** Node.js can look up only the current user. */
function userNameOf(uid: number): string | undefined {
  const lines = existsSync('/etc/passwd') ? readFileSync('/etc/passwd', 'utf8').split('\n') : [];
  return lines.map((line) => line.split(':')).find((fields) => fields[2] === String(uid))?.[0];
}
