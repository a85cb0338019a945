// Pure parsers for references in comments and docs: sections (`broker.md 2.3`), known losses and links.

/**
 * What can be cited of a page of docs/protocol: sections (`4`, `4.3`), numbered points of a section (`15.22`), rows
 * (`A1`, `14.1 #3`).
 */
export function citable(page) {
  const found = new Set();
  let section = '';
  for (const line of page.split('\n')) {
    const heading = /^#{2,4} (\d+(?:\.\d+)*)\b/.exec(line);
    const point = /^(\d+)\. /.exec(line);
    const row = /^\| ([A-Z]?)(\d+) \|/.exec(line);
    if (heading) {
      section = heading[1];
      found.add(section);
    } else if (point) {
      found.add(`${section}.${point[1]}`);
    } else if (row) {
      found.add(row[1] === '' ? `${section} #${row[2]}` : row[1] + row[2]);
    }
  }
  return found;
}

/** The names of docs/protocol/known-losses.md. */
export const lossNames = (page) => new Set([...page.matchAll(/^\| `([a-z0-9-]+)` \|/gm)].map(([, name]) => name));

const PLACE = String.raw`(?:[A-Z]\d+|\d+(?:\.\d+)*(?: #\d+)?)`;
const PAGE = new RegExp(
  String.raw`([\w./-]*\w\.md)\b(?:\x60?,? (${PLACE}(?:(?:, | and | to |–|-)${PLACE})*)(?![\w%]))?`,
  'g',
);

/** Pages named in a text, each with the places that are cited of it: `controller.md 3.1 to 3.5, 3.8` has three. */
export function citations(text) {
  return [...joined(text).matchAll(PAGE)].map(([whole, page, places]) => ({
    whole,
    page,
    places: places === undefined ? [] : places.split(/, | and | to |–|-/),
  }));
}

/** Known losses named in a text, as ``known loss `half-dropped` `` or `known-losses: half-dropped`. */
export function citedLosses(text) {
  const pattern = /known[ -]loss(?:es)?(?:\.md)?(?::|,)? `?([a-z]+(?:-[a-z0-9]+)+)\b/gi;
  return [...joined(text).matchAll(pattern)].map(([, name]) => name);
}

/** Joins wrapped comment lines. */
const joined = (text) => text.replace(/\n\s*(?:\*|\/\/)? */g, ' ');

/** Links of a Markdown page to files, with their anchors. */
export function links(page) {
  const prose = page.replace(/^```[\s\S]*?^```/gm, '').replace(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/\]\((?!https?:|mailto:)([^)#\s]*)(?:#([^)\s]*))?\)/g)].map(([, path, anchor]) => ({
    path,
    anchor,
  }));
}

/** The anchor of a heading's text, as GitHub makes it. */
export const slugOf = (text) =>
  text
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\p{M}_ -]/gu, '')
    .replaceAll(' ', '-');

/** Anchors of a page's headings, as GitHub makes them. */
export function anchors(page) {
  const seen = new Map();
  return new Set(
    [...page.replace(/^```[\s\S]*?^```/gm, '').matchAll(/^#+ (.+)$/gm)].map(([, title]) => {
      const slug = slugOf(title.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1'));
      const times = seen.get(slug) ?? 0;
      seen.set(slug, times + 1);
      return times === 0 ? slug : `${slug}-${times}`;
    }),
  );
}
