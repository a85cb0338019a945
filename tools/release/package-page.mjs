// What a registry shows of a package. The clone does not know where it is hosted, so links are added at release time.
import { posix } from 'node:path';

const KEYWORDS = ['batonmq', 'rocketmq', 'message-queue'];
const CODE_OR_LINK = /^```[^]*?^```|`[^`\n]*`|\]\(([^)\s]+)\)/gm;
const NOT_PUBLISHED = /^Not yet on npm: .*(\n.+)*$/m;

/**
 * Returns the web address of a Git remote, without credentials.
 * @throws if the remote is not on a server
 */
export function webAddressOf(remote) {
  const url = URL.parse(remote.replace(/^(?![a-z+]+:\/\/)([^/:]{2,}):/, 'ssh://$1/'));
  if (!['https:', 'ssh:'].includes(url?.protocol)) {
    throw new Error('expected an https or ssh address as the remote "origin"; change it with git remote set-url');
  }
  return `https://${url.protocol === 'ssh:' ? url.hostname : url.host}${url.pathname.replace(/(\.git)?\/*$/, '')}`;
}

/** @param directory of the package, relative to the repository's root */
export const manifestWithLinks = ({ directory, manifest }, web) => ({
  ...manifest,
  keywords: [...new Set([...(manifest.keywords ?? []), ...KEYWORDS])],
  // npm rejects provenance unless this names the repository of the workflow.
  repository: { type: 'git', url: `git+${web}.git`, directory },
  homepage: `${web}/tree/v${manifest.version}/${directory}#readme`,
  bugs: { url: `${web}/issues` },
});

/** Reads the notice that a package is not published. It names the other packages that the README's example imports. */
export function installLineOf(readme) {
  const notice = NOT_PUBLISHED.exec(readme)?.[0];
  if (notice === undefined) return undefined;
  const [, list = ''] = notice.split('The example also needs');
  return { alsoNeeded: [...list.matchAll(/`([^`]+)`/g)].map(([, name]) => name) };
}

/** Points the relative links of a README at the release's tag, and replaces the notice that it is not published. */
export function readmeWithLinks(readme, { directory, manifest }, web) {
  const names = [manifest.name, ...(installLineOf(readme)?.alsoNeeded ?? [])];
  return readme
    .replace(NOT_PUBLISHED, `Install it with \`npm install ${names.join(' ')}\`.`)
    .replace(CODE_OR_LINK, (match, target) => {
      if (target === undefined || /^(#|[a-z]+:)/.test(target)) return match;
      const view = /\.(png|svg)$/.test(target) ? 'raw' : 'blob';
      return `](${web}/${view}/v${manifest.version}/${posix.join(directory, target)})`;
    });
}
