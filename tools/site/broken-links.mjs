const ORIGIN = 'https://site.invalid';
const REFERENCE = /<(a|img|link|script)\b[^>]*?\s(?:href|src)="([^"]*)"/g;
const ID = /<[a-z][^>]*?\sid="([^"]*)"/g;

/**
 * Checks the links of generated HTML. Links to other sites are not followed, and loading a resource from one is an
 * error.
 * @param files paths of all files of the site
 * @param base the path under which they are served
 * @returns one line for each problem
 */
export function brokenLinks(files, read, base = '/') {
  const existing = new Set(files);
  const pages = new Map(files.filter((file) => file.endsWith('.html')).map((file) => [file, read(file)]));
  const ids = new Map([...pages].map(([file, html]) => [file, new Set([...html.matchAll(ID)].map(([, id]) => id))]));

  function problemOf(tag, url) {
    if (url.origin !== ORIGIN) return tag === 'a' ? undefined : 'loaded from another site';
    if (!url.pathname.startsWith(base)) return `outside ${base}`;
    const target = decodeURIComponent(url.pathname).replace(/\/$/, '/index.html').slice(base.length);
    if (!existing.has(target)) return 'no such file';
    const anchor = decodeURIComponent(url.hash.slice(1));
    return anchor === '' || ids.get(target)?.has(anchor) ? undefined : 'no such anchor';
  }

  return [...pages].flatMap(([file, html]) =>
    [...html.matchAll(REFERENCE)].flatMap(([, tag, link]) => {
      const problem = problemOf(tag, new URL(link, `${ORIGIN}${base}${file}`));
      return problem === undefined ? [] : [`${file}: ${link}: ${problem}`];
    }),
  );
}
