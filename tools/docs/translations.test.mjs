import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';

const root = new URL('../../', import.meta.url);
const read = (file) => readFileSync(new URL(file, root), 'utf8');
const pagesIn = (folder) =>
  readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md'));

const FENCE = /^ *```[^]*?^ *```/gm;
const COMMENT = /(^| +)(#|\/\/) .*$/gm;
/** The texts of a flowchart are quoted, and those of a sequence diagram end their lines. */
const DIAGRAM_LABEL = /"[^"\n]*"|(?: as |: ).*$/gm;

/**
 * What a translation must keep. Comments in code and labels in diagrams may be translated, and sentences may mention
 * things in another order.
 */
function untranslatedPartsOf(page) {
  const prose = page.replace(FENCE, '');
  return {
    codeBlocks: (page.match(FENCE) ?? []).map((block) =>
      block.replace(block.includes('```mermaid') ? DIAGRAM_LABEL : COMMENT, ''),
    ),
    inlineCode: [...new Set(prose.replace(/\s+/g, ' ').match(/`[^`]+`/g))].sort(),
    headingLevels: prose.match(/^#+ /gm),
    listItems: prose.match(/^(-|\d+\.) /gm)?.length,
    tableRows: prose.match(/^\|/gm)?.length,
    images: prose.match(/!\[/g)?.length,
  };
}

const translated = new Set([
  'operations/access-control.md',
  'operations/everyday-tasks.md',
  'start/concepts.md',
  'applications/send-and-consume.md',
  'evaluation/durability.md',
  'evaluation/failover.md',
  'start/first-ten-minutes.md',
  'operations/manual.md',
  'operations/upgrade.md',
  ...pagesIn('docs/deployment').map((file) => `deployment/${file}`),
  ...pagesIn('docs/zh').map((file) => file.replaceAll('\\', '/')),
]);
const pairs = [['README.md', 'README.zh-CN.md'], ...[...translated].map((file) => [`docs/${file}`, `docs/zh/${file}`])];

for (const [english, chinese] of pairs) {
  test(`${chinese} has the code and structure of ${english}`, () => {
    assert.deepEqual(untranslatedPartsOf(read(chinese)), untranslatedPartsOf(read(english)));
  });
}

test('bold text in the Chinese pages is rendered', () => {
  // Markdown does not close `**` between a punctuation mark and a letter, and Chinese has no space to put there.
  const unclosed = pairs.flatMap(([, chinese]) =>
    [
      ...read(chinese)
        .replace(FENCE, '')
        .matchAll(/\*\*([^*\n]+)\*\*(.?)/g),
    ]
      .filter(([, text, next]) => /\p{P}$/u.test(text) && /[\p{L}\p{N}]/u.test(next))
      .map(([bold]) => `${chinese}: ${bold}`),
  );
  assert.deepEqual(unclosed, []);
});

test('only prose and comments may differ', () => {
  const page = '# Stop\n\nRun `docker stop -t 60`.\n\n```sh\nmqadmin doctor -b a # check\n```\n';
  const after = (from, to) => untranslatedPartsOf(page.replace(from, to));
  assert.deepEqual(after('Run', '执行'), untranslatedPartsOf(page));
  assert.deepEqual(after('check', '检查'), untranslatedPartsOf(page));
  assert.notDeepEqual(after('-b a', '-b b'), untranslatedPartsOf(page));
  assert.notDeepEqual(after('60', '30'), untranslatedPartsOf(page));
});
