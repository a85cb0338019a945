// Measures a broker with more and more lite topics, and writes the tables and the plot of
// docs/evaluation/benchmarks.md:
//   node tools/bench/lite-topics.mjs [--side batonmq] [--side java] [--counts 1000,10000,100000,1000000] [--messages
//   100000]
// A side that is not measured keeps its results, in lite-topics/results.json; `--side none` only writes the documents.
// Needs Linux and a build of the working tree; the Java side also a JDK and Maven.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PLACE } from '../build/old-build.mjs';
import { formatted } from '../support/formatted.mjs';
import { optionsOf } from '../support/options.mjs';
import { LiteTopicBench } from './lite-topics/measure.mjs';
import { plot, tables } from './lite-topics/report.mjs';
import { sideOf } from './sides.mjs';

const SIDES = { batonmq: 'BatonMQ', java: 'RocketMQ 5.5.1 with RocksDB' };
const RESULTS = 'lite-topics/results.json';
const PAGE = '../../docs/evaluation/benchmarks.md';
const GENERATED = /(?<=<!-- lite-topics -->\n)[^]*(?=<!-- \/lite-topics -->)/;

const values = optionsOf(import.meta.url, {
  side: { type: 'string', multiple: true, default: Object.keys(SIDES) },
  counts: { type: 'string', default: '1000,10000,100000,1000000' },
  messages: { type: 'string', default: '100000' },
});
const counts = values.counts.split(',').map(Number);
const messages = Number(values.messages);
const sides = values.side.filter((side) => side !== 'none');
const isValid = (count, index) => count > (counts[index - 1] ?? 0) && count % 1000 === 0;
if (!sides.every((side) => side in SIDES) || !counts.every(isValid) || !isValid(messages, 0)) {
  process.stderr.write('expected --side batonmq, java or none, and ascending multiples of 1000; see --help\n');
  process.exit(2);
}

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const read = (name) => readFileSync(pathOf(name), 'utf8');
const readResults = () => (existsSync(pathOf(RESULTS)) ? JSON.parse(read(RESULTS)) : {});

async function writeFormatted(name, text) {
  const filepath = pathOf(name);
  writeFileSync(filepath, await formatted(filepath, text));
}

mkdirSync(PLACE, { recursive: true });
for (const name of sides) {
  const side = sideOf(name === 'java' ? name : undefined)(mkdtempSync(join(PLACE, 'run-')));
  try {
    const bench = await LiteTopicBench.open(side, name === 'java', messages);
    const rows = [];
    for (const count of counts) {
      const row = await bench.measureAt(count);
      rows.push(Object.fromEntries(Object.entries(row).map(([key, value]) => [key, Math.round(10 * value) / 10])));
      process.stderr.write(`${name} ${JSON.stringify(rows.at(-1))}\n`);
      await writeFormatted(RESULTS, JSON.stringify({ ...readResults(), [name]: { title: SIDES[name], rows } }));
    }
    await bench.close();
  } finally {
    await side.close();
  }
}

// A saved title names the version that was measured.
const saved = readResults();
const measured = Object.keys(SIDES).flatMap((name) => saved[name] ?? []);
const results = Object.fromEntries(measured.map(({ title, rows }) => [title, rows]));
if (!GENERATED.test(read(PAGE))) {
  throw new Error('docs/evaluation/benchmarks.md lacks the markers of the generated tables');
}
await writeFormatted(PAGE, read(PAGE).replace(GENERATED, `\n${tables(results)}\n\n`));
writeFileSync(pathOf('../../docs/images/lite-topics.svg'), plot(results));
process.exit(0);
