import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { finding } from './finding';
import { FINDING_KINDS } from './finding-kinds';
import { REMEDY_COMMANDS } from './remedy-commands';

const read = (path: string): string => readFileSync(join(__dirname, '../../../..', path), 'utf8');
const placeholdersOf = (text: string) => [...new Set(text.match(/(?<=\{)\$?\w+/g))].sort();

/** The source text of a kind's entry in the console. */
const chineseTextsOf = (() => {
  const texts = ['findings', 'controllers', 'replicas', 'signals', 'durability'].map((name) =>
    read(`packages/console/ui/i18n/chinese-${name}.ts`),
  );
  const [, ...entries] = texts.join('').split(/^ {2}'?([a-z-]+)'?: \[/m);
  return (kind: string): string => entries[entries.indexOf(kind) + 1] ?? '';
})();

it('fills in the values, and the words that agree with them', () => {
  const what = (count: number) => finding('corruption', 'key', { address: '{count}', count }).what;
  expect([what(1), what(2)]).toEqual([
    'the commit log of {count} has 1 corrupt range',
    'the commit log of {count} has 2 corrupt ranges',
  ]);
});

it('makes the text of a remedy from its commands, quoted for a shell', () => {
  const { commands, remedy } = finding('dead-letters', 'key', { group: 'a|b', count: 1 });
  expect(commands).toEqual([
    ['listDeadLetters', '-g', 'a|b'],
    ['redriveDeadLetters', '-g', 'a|b'],
    ['discardDeadLetters', '-g', 'a|b', '--all'],
  ]);
  expect(remedy).toBe(
    "mqadmin listDeadLetters -g 'a|b'; fix the cause; then mqadmin redriveDeadLetters -g 'a|b'; to give them up: mqadmin discardDeadLetters -g 'a|b' --all",
  );
});

it('quotes every name in a command, for all kinds and in both languages', () => {
  const hostile = "a|id'$(id)";
  // A sentence may mention a command, which then ends at a punctuation mark or a Chinese word.
  const valueInSentence = /(\bmq[a-z]+ [^,;\u3000-\uffff\n]*| --?[a-zA-Z]+[ =])\{\w+\}/g;

  for (const [kind, { what, why, remedy }] of Object.entries(FINDING_KINDS)) {
    const texts = [what, why, remedy, chineseTextsOf(kind)].join('\n');
    expect([kind, texts.match(valueInSentence)]).toEqual([kind, null]);

    // All other commands are values whose names begin with `$`, and both languages show the same ones.
    const names = placeholdersOf(what + why + remedy + Object.values(REMEDY_COMMANDS).join());
    const given = Object.fromEntries(names.map((name) => [name, hostile]));
    const { values } = finding(kind as keyof typeof FINDING_KINDS, 'key', given as never);
    const lines = (remedy.match(/\$\w+/g) ?? []).map((name) => String(values[name]));
    for (const line of lines) expect(line.replace(/'[^']*'|\\'/g, '')).toMatch(/^mqadmin [\w .:-]+$/);
  }
});

it('links each kind to a section of the troubleshooting page', () => {
  const headings = read('docs/operations/troubleshooting.md').match(/(?<=^## ).*/gm) ?? [];
  const anchors = headings.map((heading) => heading.toLowerCase().replaceAll(' ', '-'));
  expect(Object.values(FINDING_KINDS).filter(({ section }) => !anchors.includes(section))).toEqual([]);
});

it('has the same placeholders in the Chinese texts of the console', () => {
  for (const [kind, { what, why, remedy }] of Object.entries(FINDING_KINDS)) {
    expect([kind, placeholdersOf(chineseTextsOf(kind))]).toEqual([kind, placeholdersOf(what + why + remedy)]);
  }
});

it('leaves no placeholder in any text, and puts no plural after the number 1', () => {
  for (const [kind, texts] of Object.entries(FINDING_KINDS)) {
    const names = placeholdersOf(texts.what + texts.why + texts.remedy);
    const values = Object.fromEntries(names.map((name) => [name, ['count', 'lag'].includes(name) ? 1 : 'x']));
    const { what, why, remedy } = finding(kind as keyof typeof FINDING_KINDS, 'key', values as never);
    expect([what, why, remedy].join('\n')).not.toMatch(/[{}]|\b1 [a-z]{3,}s\b/);
  }
});

it('begins no remedy with a step that lowers safety or deletes state', () => {
  const risky = /\$(elect|remove|delete|acceptFewer)|cleanBrokerMetadata|\bmove\b|\blower\b/;
  const firstSteps = Object.entries(FINDING_KINDS).map(([kind, { remedy }]) => `${kind}: ${remedy.split('; ')[0]}`);
  expect(firstSteps.filter((step) => risky.test(step))).toEqual([]);
});
