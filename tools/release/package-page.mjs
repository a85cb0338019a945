// What a registry shows of a package. The clone does not know where it is hosted, so links are added at release time.
import { posix } from 'node:path';

const KEYWORDS = ['batonmq', 'rocketmq', 'message-queue'];
const CODE_OR_LINK = /^```[^]*?^```|`[^`\n]*`|\]\(([^)\s]+)\)/gm;
const NOT_PUBLISHED = /^Not yet on npm: .*(\n.+)*$/m;
/** The repository's pages must not fetch a package, so these comments say where a published page does. */
const NPX_BLOCK = /^<!-- npx -->\n\n(```sh\n[^]*?^```)/gm;
const INSTALL_MARK = '<!-- install -->';
/** A page as errors and `doctor` cite it. */
const CITED_PAGE = /(?<![\w/.-])docs\/[a-z0-9/-]+\.md/g;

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

/**
 * Makes an app's commands work for a reader who has only npm: through `npx` in the marked blocks, and after a global
 * installation below the other mark.
 */
function withNpmCommands(readme, name, packages) {
  const packageByCommand = new Map(
    packages.flatMap(({ manifest }) => Object.keys(manifest.bin ?? {}).map((command) => [command, manifest.name])),
  );
  const withNpx = (command) => (packageByCommand.has(command) ? `npx ${packageByCommand.get(command)}` : command);
  const later = readme.slice(readme.indexOf(INSTALL_MARK)).match(/(?<=^|^nohup )mq[a-z]+(?= )/gm) ?? [];
  const names = new Set([name, ...later.flatMap((command) => packageByCommand.get(command) ?? [])]);
  const install = `npm install -g ${[...names].join(' ')}`;
  return readme
    .replace(NPX_BLOCK, (_, block) => block.replace(/^[\w-]+/gm, withNpx))
    .replace(INSTALL_MARK, `For regular use, install the commands:\n\n\`\`\`sh\n${install}\n\`\`\``);
}

function noticeOf(readme, { name }) {
  const names = [name, ...(installLineOf(readme)?.alsoNeeded ?? [])].join(' ');
  if (!readme.includes(INSTALL_MARK)) return `Install it with \`npm install ${names}\`.`;
  const needs = 'It needs only Node.js 26.';
  return readme.includes('```ts') ? `${needs} To import it in a project, run \`npm install ${names}\`.` : needs;
}

/** npm installs no documentation, so a published program cites the pages of its release on the web. */
export const codeWithLinks = (code, { version }, web) => code.replace(CITED_PAGE, `${web}/blob/v${version}/$&`);

/**
 * Points the relative links of a README at the release's tag, and replaces the notice that it is not published.
 * @param packages all that are published
 */
export function readmeWithLinks(readme, { directory, manifest }, web, packages = []) {
  return withNpmCommands(readme, manifest.name, packages)
    .replace(NOT_PUBLISHED, noticeOf(readme, manifest))
    .replace(CODE_OR_LINK, (match, target) => {
      if (target === undefined || /^(#|[a-z]+:)/.test(target)) return match;
      const view = /\.(png|svg)$/.test(target) ? 'raw' : 'blob';
      return `](${web}/${view}/v${manifest.version}/${posix.join(directory, target)})`;
    });
}
