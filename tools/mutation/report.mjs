const CAUGHT = ['Killed', 'Timeout'];
const MISSED = ['Survived', 'NoCoverage'];

/** Turns Stryker's JSON report into text: a line for each mutant that no test has caught, and then the totals. */
export function reportText({ files }) {
  const lines = [];
  for (const [file, { source, mutants }] of Object.entries(files)) {
    const missed = mutants.filter(({ status }) => MISSED.includes(status));
    missed.sort((a, b) => a.location.start.line - b.location.start.line);
    if (missed.length > 0) lines.push(file, ...missed.map((mutant) => describe(mutant, source)));
  }

  const all = Object.values(files).flatMap(({ mutants }) => mutants);
  const count = (statuses) => all.filter(({ status }) => statuses.includes(status)).length;
  const tried = count([...CAUGHT, ...MISSED]);
  lines.push(`${tried} mutants tried, ${count(CAUGHT)} caught; ${count(['RuntimeError'])} not tried`);
  return `${lines.join('\n')}\n`;
}

function describe({ location: { start, end }, replacement, testsCompleted = 0, coveredBy = [] }, source) {
  const line = source.split('\n')[start.line - 1];
  const original = line.slice(start.column - 1, start.line === end.line ? end.column - 1 : undefined);
  const change = `${original} → ${replacement.replace(/\s+/g, ' ').slice(0, 100)}`;
  return `  ${start.line}: ${change} (${testsCompleted} of ${coveredBy.length} tests)`;
}
