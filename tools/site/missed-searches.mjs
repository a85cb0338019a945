import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import MiniSearch from 'minisearch';
import { KEYWORDS } from './.vitepress/keywords.mjs';
import { search } from './.vitepress/search.mjs';
import { BASE } from './paths.mjs';
import { QUESTIONS } from './search-questions.mjs';

const FOR_CONTRIBUTORS = /^(protocol|decisions|internals|e2e|tools|contributing|(zh\/)?reference\/requests)/;

/** Searches the indexes of the built site, with the defaults of VitePress's search box. @returns one line per miss */
export async function missedSearches(htmlDirectory) {
  const chunks = join(htmlDirectory, 'assets/chunks');
  const { options, searchOptions } = search.options.miniSearch;
  const missed = [];
  const indexes = [];
  for (const [locale, queries] of Object.entries(QUESTIONS)) {
    const file = readdirSync(chunks).find((name) => name.startsWith(`@localSearchIndex${locale}.`));
    const { default: json } = await import(pathToFileURL(join(chunks, file)).href);
    const index = MiniSearch.loadJSON(json, {
      fields: ['title', 'titles', 'text'],
      searchOptions: { fuzzy: 0.2, prefix: true, boost: { title: 4, text: 2, titles: 1 }, ...searchOptions },
      ...options,
    });
    indexes.push(index);
    const stray = index.search(MiniSearch.wildcard).find(({ id }) => FOR_CONTRIBUTORS.test(id.slice(BASE.length)));
    if (stray !== undefined) missed.push(`expected no material for contributors in the index, found ${stray.id}`);
    for (const [query, expected] of Object.entries(queries)) {
      const found = index.search(query)[0]?.id ?? 'nothing';
      const isAnswer = expected.some((path) => found.startsWith(BASE + path));
      if (!isAnswer) missed.push(`"${query}": expected ${expected.join(' or ')}, found ${found}`);
    }
  }
  const gone = Object.keys(KEYWORDS).filter((path) => !indexes.some((index) => index.has(BASE + path)));
  return [...missed, ...gone.map((path) => `keywords.mjs names ${path}, which the index lacks`)];
}
