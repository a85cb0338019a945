// Writes the documents that quote the results.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PLACE } from '../../../build/old-build.mjs';
import { formatted } from '../../../support/formatted.mjs';
import { ROOT, withSection } from '../../documents.mjs';
import { largeStoreSection, readLargeStore } from '../../large-store/report.mjs';
import { costPerMessage } from './capacity.mjs';
import { latencyPlot } from './latency-plot.mjs';
import { failoverPlot, plot } from './plot.mjs';
import { chineseReadme, readme } from './readme-table.mjs';
import { chineseFailoverCaption, failoverCaption, opening } from './sentences.mjs';
import { tables } from './tables.mjs';

export const PUBLISHED = { file: join(import.meta.dirname, '..', 'results.json'), root: ROOT };

/** The generated sections of each page, as functions of the comparison's and the large store's results. */
const PAGES = {
  'docs/evaluation/benchmarks.md': {
    opening,
    comparison: tables,
    'large-store': (_, largeStore) => largeStoreSection(largeStore),
  },
  'docs/evaluation/capacity.md': { costs: costPerMessage },
  'README.md': { speed: readme, failover: failoverCaption('docs') },
  'README.zh-CN.md': { speed: chineseReadme, failover: chineseFailoverCaption('docs') },
  'tools/site/home/en.md': { failover: failoverCaption('../../../docs') },
  'tools/site/home/zh.md': { failover: chineseFailoverCaption('../../../docs') },
};

/** Where results go that are not for the documentation. */
export function scratch() {
  const root = join(PLACE, 'results');
  mkdirSync(root, { recursive: true });
  return { file: join(root, 'results.json'), root };
}

export const readResults = (file = PUBLISHED.file) => JSON.parse(readFileSync(file, 'utf8'));

/** @returns the text of each document with these results, by its path in the repository */
export async function documentsOf(results) {
  const documents = {
    'docs/images/comparison.svg': plot(results),
    'docs/images/failover.svg': failoverPlot(results),
    'docs/images/latency.svg': latencyPlot(results),
  };
  const largeStore = readLargeStore();
  for (const [path, sections] of Object.entries(PAGES)) {
    let page = readFileSync(join(ROOT, path), 'utf8');
    for (const [name, generate] of Object.entries(sections)) {
      page = withSection(page, name, generate(results, largeStore));
    }
    documents[path] = await formatted(path, page);
  }
  return documents;
}

export async function report({ file, root } = PUBLISHED) {
  for (const [path, text] of Object.entries(await documentsOf(readResults(file)))) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}
