import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'vitepress';
import { brokenLinks } from './broken-links.mjs';
import { missedSearches } from './missed-searches.mjs';
import { BASE, HTML, SITE, STAGED } from './paths.mjs';
import { writeApiReference } from './references/api.mjs';
import { configurationReference } from './references/configuration.mjs';
import { mqadminReference } from './references/mqadmin.mjs';
import { requestReference } from './references/requests.mjs';
import { repository } from './repository.mjs';
import { stagePages } from './stage-pages.mjs';

const REFERENCES = { configuration: configurationReference, mqadmin: mqadminReference, requests: requestReference };

/** @throws if a link or anchor is broken, a page loads anything from another site, or the search misses a guide */
export async function buildSite() {
  rmSync(join(SITE, 'dist'), { recursive: true, force: true });
  const staged = stagePages(repository).set('public/logo.svg', repository.read('tools/site/logo.svg'));
  for (const [name, generate] of Object.entries(REFERENCES)) {
    const page = await generate();
    // Each language has its own search index and sidebar.
    for (const prefix of ['', 'zh/']) staged.set(`${prefix}reference/${name}.md`, page);
  }
  for (const [path, contents] of staged) {
    mkdirSync(dirname(join(STAGED, path)), { recursive: true });
    writeFileSync(join(STAGED, path), contents);
  }

  await build(SITE);
  await writeApiReference(join(HTML, 'api'));

  const files = readdirSync(HTML, { recursive: true }).map((file) => file.replaceAll('\\', '/'));
  const broken = brokenLinks(files, (file) => readFileSync(join(HTML, file), 'utf8'), BASE);
  if (broken.length > 0) throw new Error(`the site has broken links:\n${broken.join('\n')}`);
  const missed = await missedSearches(HTML);
  if (missed.length > 0) throw new Error(`the search does not lead to the guides:\n${missed.join('\n')}`);
  console.log(`Built ${files.filter((file) => file.endsWith('.html')).length} pages in ${HTML}; all links resolve`);
}
