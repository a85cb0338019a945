// Runs the special cases, in alternating rounds on the same disk. A case is a file in cases/ that exports title,
// variants, measurements and open(side, variant) -> { round(), close() }. Tables go to standard error, and JSON to
// standard output.
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { PLACE } from '../build/old-build.mjs';
import { alternateSuspended, sideBySide } from './order.mjs';
import { sideOf } from './sides.mjs';
import { compare, median, spread } from './statistics.mjs';

export const CASES = readdirSync(new URL('cases/', import.meta.url)).map((file) => file.replace(/\.mjs$/, ''));
export const say = (text) => process.stderr.write(`${text}\n`);

const VERDICT_LABELS = {
  better: 'better',
  worse: 'WORSE',
  same: 'no clear difference',
  noisy: 'this machine is too noisy to tell',
};

export async function runCases(wanted, against, rounds) {
  const makers = [sideOf(undefined), ...(against === undefined ? [] : [sideOf(against, say)])];
  const inOrder = against === 'java' ? alternateSuspended : sideBySide;
  mkdirSync(PLACE, { recursive: true });
  const results = [];
  for (const name of wanted) {
    const { title, variants, measurements, open } = await import(`./cases/${name}.mjs`);
    say(`\n${title}`);
    for (const [variant, value] of Object.entries(variants)) {
      const directory = mkdtempSync(join(PLACE, 'run-'));
      const sides = makers.map((make, index) => make(join(directory, String(index))));
      try {
        const samples = await inOrder(sides, (side) => open(side, value), rounds);
        results.push(
          ...printTable(variant, sides, samples, measurements).map((result) => ({ case: name, variant, ...result })),
        );
      } finally {
        for (const side of sides) await side.close();
        rmSync(directory, { recursive: true, force: true });
      }
    }
    if (Object.keys(variants).length > 2) growth(results.filter((one) => one.case === name));
  }
  console.log(JSON.stringify({ against, rounds, results }));
}

/** How this build's results scale across variants. */
function growth(found) {
  const variants = [...new Set(found.map(({ variant }) => variant))];
  const line = (head, cells) => say(`  ${head.padEnd(16)}${cells.map((one) => String(one).padStart(16)).join('')}`);
  line('growth', variants);
  for (const measurement of new Set(found.map((one) => one.measurement))) {
    const medians = found.filter((one) => one.measurement === measurement).map((one) => one.medians[0]);
    line(
      measurement,
      medians.map((value) => value.toLocaleString('en', { maximumSignificantDigits: 3 })),
    );
  }
}

/** Prints each side's median, their ratio and its spread. */
function printTable(variant, sides, samples, measurements) {
  const cell = (text) => String(text).padStart(16);
  const number = (value) => value.toLocaleString('en', { maximumSignificantDigits: 3 });
  const percent = (share) => `±${Math.round(share * 50)} %`;
  const [, other] = sides;
  say(
    `  ${variant.padEnd(16)}${sides.map(({ name }) => cell(name)).join('')}${other ? cell('ratio') : cell('spread')}`,
  );
  return Object.entries(measurements).map(([measurement, better]) => {
    const series = samples.map((side) => side.map((round) => round[measurement]));
    const medians = series.map(median);
    const row = { measurement, medians, spreads: series.map(spread) };
    const comparison = other ? compare(series[0], series[1], better) : undefined;
    const end = comparison
      ? `${cell(comparison.ratio.toFixed(2))} ${percent(comparison.spread)}, ${VERDICT_LABELS[comparison.verdict]}`
      : cell(percent(row.spreads[0]));
    say(`  ${measurement.padEnd(16)}${medians.map((value) => cell(number(value))).join('')}${end}`);
    return { ...row, ...comparison };
  });
}
