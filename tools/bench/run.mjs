// Compares this build with RocketMQ (java), Kafka, NATS JetStream, all three, or a commit; without --against, measures
// it alone:
//   npm run bench -- [--against <all | java | kafka | nats | commit>] [--row ID] [--missing] [--rounds 3]
//   [--trials 5] [--minutes N] [--quick]
// Against all it rewrites comparison/results.json, and the documents that quote it; other results go to
// .nx/bench/results. Needs Linux, a JDK, Maven, Go, 60 GB of free disk space, and an otherwise idle machine.
//   --against `all,COMMIT` and `java,COMMIT` also let that commit take turns, and print its results
//   --trials  how often each failover is measured, each time on new clusters
//   --minutes stops after this time, and reports the remaining rows as missing
//   --row     only the rows whose id starts with this, such as three/ or one/grpc; repeatable.
//             The others keep their results
//   --missing only the rows that results.json lacks, or in which a side has failed; continues an interrupted run
//   --quick   checks that everything works: one short round or trial, which is not published
//   --report  only rewrites the documents from results.json
//   --case    runs a special case in cases/ instead, for 7 rounds; repeatable
import { optionsOf } from '../support/options.mjs';
import { ROW_IDS, compare, missingRowsOf } from './comparison/compare.mjs';
import { readResults, report } from './comparison/report/documents.mjs';
import { CASES, runCases, say } from './run-cases.mjs';

const values = optionsOf(import.meta.url, {
  against: { type: 'string' },
  minutes: { type: 'string', default: 'Infinity' },
  row: { type: 'string', multiple: true, default: [] },
  case: { type: 'string', multiple: true, default: [] },
  rounds: { type: 'string' },
  trials: { type: 'string' },
  missing: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
  report: { type: 'boolean', default: false },
});
const { against, missing, quick, row: prefixes, case: cases } = values;
const rounds = Number(values.rounds ?? (cases.length > 0 ? 7 : quick ? 1 : 3));
const trials = Number(values.trials ?? (quick ? 1 : 5));
const minutes = Number(values.minutes);

function expect(holds, what) {
  if (holds) return;
  say(`expected ${what}`);
  process.exit(2);
}
const isRow = (prefix) => ROW_IDS.some((id) => id.startsWith(prefix));
const isCase = (name) => CASES.includes(name);
expect(Number.isInteger(rounds) && rounds > 0, 'a whole number of --rounds');
expect(Number.isInteger(trials) && trials > 0, 'a whole number of --trials');
expect(minutes > 0, 'a positive number of --minutes');
expect(prefixes.every(isRow), `a --row of ${ROW_IDS.join(', ')}`);
expect(!missing || against === 'all', '--against all with --missing');
expect(cases.every(isCase), `a --case of ${CASES.join(', ')}`);
expect(
  cases.length === 0 || (!quick && !missing && !values.trials && prefixes.length === 0 && minutes === Infinity),
  'no --minutes, --row, --missing, --trials or --quick with --case',
);

if (values.report) {
  await report();
} else if (cases.length > 0) {
  await runCases(cases, against, rounds);
} else {
  // The exit handlers kill the servers, which may be suspended.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
  const candidates = missing ? missingRowsOf(readResults()) : ROW_IDS;
  const ids = candidates.filter((id) => prefixes.length === 0 || prefixes.some((prefix) => id.startsWith(prefix)));
  const failed = await compare({ against, ids, rounds, trials, minutes, quick }, say);
  if (failed.length > 0) say(`to measure what is missing, add: ${failed.map((id) => `--row ${id}`).join(' ')}`);
  process.exitCode = failed.length > 0 ? 1 : 0;
}
process.exit();
