// Renders docs/operations/troubleshooting.md for the console, so that its findings can link to it without a network.
import { readFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../../..');
const PAGES = { en: 'docs/operations/troubleshooting.md', 'zh-CN': 'docs/zh/operations/troubleshooting.md' };

export const HELP_SOURCES = Object.values(PAGES).map((page) => join(ROOT, page));

const read = (page) => readFileSync(join(ROOT, page), 'utf8');
const anchorsOf = (text) => text.match(/(?<=^## ).*/gm).map((heading) => heading.toLowerCase().replaceAll(' ', '-'));

/** The HTML by language. Both have the English anchors; links to other pages become their paths in the repository. */
export async function helpPages(styleSheetUrl, iconUrl) {
  const { default: markdownIt } = await import('markdown-it');
  const anchors = anchorsOf(read(PAGES.en));
  return Object.entries(PAGES).map(([language, page]) => {
    const text = read(page);
    const own = anchorsOf(text);
    let heading = 0;
    const body = markdownIt()
      .render(text)
      .replaceAll('<h2>', () => `<h2 id="${anchors[heading++]}">`)
      .replace(/<a href="([^"#]*)#?([^"]*)">(.*?)<\/a>/g, (_, path, anchor, label) =>
        path === ''
          ? `<a href="#${anchors[own.indexOf(decodeURI(anchor))]}">${label}</a>`
          : `${label} (<code>${posix.join(posix.dirname(page), path)}</code>)`,
      );
    const head = `<meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${/^# (.*)/.exec(text)?.[1]} · BatonMQ</title><link rel="icon" href="${iconUrl}"><link rel="stylesheet" href="${styleSheetUrl}">`;
    return [language, `<!doctype html>\n<html lang="${language}">${head}\n<main class="guide">${body}</main></html>\n`];
  });
}
