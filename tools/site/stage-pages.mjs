import { posix } from 'node:path';
import { routeOf, titleOf } from './routes.mjs';

/** Matches code too, so that text in it that resembles a link is left alone. */
const CODE_OR_LINK = /^ *```[^]*?^ *```|`[^`\n]*`|\]\((?!https?:|mailto:|#)([^)#\s]+)(#[^)\s]*)?\)/gm;
const IMAGE = /\.(png|jpe?g|svg|webp)$/;
/** Static servers rarely declare the encoding of text files. */
const BYTE_ORDER_MARK = '\uFEFF';
/** The npm page of @batonmq/config lists some of the keys. The site has the complete reference instead. */
const KEY_TABLES = /<!-- Tables: written by npm run fix -->[^]*<!-- oxfmt-ignore-end -->/;
/** Material for contributors would outrank the guides, so the search leaves it out. */
const FOR_CONTRIBUTORS =
  /^(docs\/(protocol|decisions|internals)\/|e2e\/|tools\/(?!site\/home\/)|\.|packages\/[^/]+\/.+\/|CONTRIBUTING|CHANGELOG|CODE_OF)/;

/**
 * Converts the repository's Markdown files to the site's input. Links are written for the repository, so they are
 * rewritten: to the page of a Markdown file, to a listing of a directory, or to a plain text copy of any other file.
 * @param repository `files`, and `read(file)` for their contents
 * @returns contents by path
 * @throws if the target of a link is not in the repository
 */
export function stagePages({ files, read }) {
  const staged = new Map();
  const pages = files.filter((file) => file.endsWith('.md'));
  const routes = new Set(pages.map(routeOf));

  function urlOfFile(file) {
    if (file.endsWith('.md')) return `/${routeOf(file)}.html`;
    const isImage = IMAGE.test(file);
    const url = isImage ? `/${file.replace(/^docs\//, '')}` : `/source/${file.replace(/(^|\/)\./g, '$1_')}.txt`;
    staged.set(`public${url}`, isImage ? read(file) : BYTE_ORDER_MARK + read(file));
    return url;
  }

  function urlOfDirectory(directory, contents) {
    const readme = `${directory}/README.md`;
    if (!files.includes(readme)) {
      const nameOf = (file) =>
        (file.endsWith('.md') && titleOf(String(read(file)))) || `\`${posix.relative(directory, file)}\``;
      const items = contents.map((file) => `- [${nameOf(file)}](${urlOfFile(file)})`);
      staged.set(`${routeOf(readme)}.md`, `---\nsearch: false\n---\n\n# ${directory}\n\n${items.join('\n')}\n`);
    }
    return urlOfFile(readme);
  }

  function urlOf(link, page) {
    const target = posix.join(posix.dirname(page), link).replace(/\/$/, '');
    if (files.includes(target)) return urlOfFile(target);
    const contents = files.filter((file) => file.startsWith(`${target}/`));
    if (contents.length === 0) throw new Error(`${page} links to ${link}, but the repository has no ${target}`);
    return urlOfDirectory(target, contents);
  }

  for (const page of pages) {
    const route = routeOf(page);
    let text = String(read(page))
      .replace(CODE_OR_LINK, (whole, link, anchor = '') => (link ? `](${urlOf(link, page)}${anchor})` : whole))
      .replace(KEY_TABLES, 'See the [configuration keys](/reference/configuration.html) of all servers.');
    const translation = `/zh/${route}.html`;
    if (routes.has(`zh/${route}`) && !text.includes(translation)) {
      text = text.replace(/^# .+$/m, `$&\n\n[简体中文](${translation})`);
    }
    staged.set(`${route}.md`, FOR_CONTRIBUTORS.test(page) ? `---\nsearch: false\n---\n\n${text}` : text);
  }
  return staged;
}
