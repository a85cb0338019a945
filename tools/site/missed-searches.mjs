import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import MiniSearch from 'minisearch';
import { search } from './.vitepress/search.mjs';

/** By locale: what readers type, and the section that must be the first result. */
const EXPECTED = {
  root: {
    'graceful shutdown': '/applications/send-and-consume.html#graceful-shutdown-and-locks',
    'where is my message': '/operations/troubleshooting.html#where-is-my-message',
  },
  zh: {
    消息堆积: '/zh/operations/troubleshooting.html#消息堆积',
    消息积压: '/zh/operations/troubleshooting.html#消息堆积',
    优雅停机: '/zh/applications/send-and-consume.html#优雅停机与队列锁',
  },
};

/** Searches the indexes of the built site, with the defaults of VitePress's search box. @returns one line per miss */
export async function missedSearches(htmlDirectory) {
  const chunks = join(htmlDirectory, 'assets/chunks');
  const { options, searchOptions } = search.options.miniSearch;
  const missed = [];
  for (const [locale, queries] of Object.entries(EXPECTED)) {
    const file = readdirSync(chunks).find((name) => name.startsWith(`@localSearchIndex${locale}.`));
    const { default: json } = await import(pathToFileURL(join(chunks, file)).href);
    const index = MiniSearch.loadJSON(json, {
      fields: ['title', 'titles', 'text'],
      searchOptions: { fuzzy: 0.2, prefix: true, boost: { title: 4, text: 2, titles: 1 }, ...searchOptions },
      ...options,
    });
    const notes = index.search('RocketMQ').find(({ id }) => id.startsWith('/protocol/'));
    if (notes !== undefined) missed.push(`"RocketMQ": expected no protocol notes, found ${notes.id}`);
    for (const [query, expected] of Object.entries(queries)) {
      const found = index.search(query)[0]?.id ?? 'nothing';
      if (found !== expected) missed.push(`"${query}": expected ${expected}, found ${found}`);
    }
  }
  return missed;
}
