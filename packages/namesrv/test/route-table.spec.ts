import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RouteScript } from './route-script';

/**
 * Data-driven tests from data/. A scenario starts with `## `; each block has a command, `----`, and the expected
 * output. `REWRITE=1` regenerates the output; review the diff.
 */
const directory = join(__dirname, 'data');
const isRewriting = process.env['REWRITE'] !== undefined;

describe.each(readdirSync(directory))('%s', (file) => {
  const path = join(directory, file);
  const stories = readFileSync(path, 'utf8')
    .split(/^## /m)
    .filter((story) => story.trim() !== '');
  const rewritten: string[] = [];

  describe.each(stories.map((story) => [story.split('\n')[0] as string, story]))('%s', (title, story) => {
    const script = new RouteScript();
    rewritten.push(`## ${title}`);
    for (const block of story.split(/\n\n+/).slice(1)) {
      const { comments, command, expected } = readBlock(block);
      if (command === '') continue;
      const actual = script.run(command);
      rewritten.push([...comments, command, '----', actual].join('\n'));
      it(command, () => expect(isRewriting ? actual : expected).toBe(actual));
    }
  });
  if (isRewriting) writeFileSync(path, `${rewritten.join('\n\n')}\n`);
});

it('keeps the routes of only the last 10,000 topics that a broker deleted', () => {
  const script = new RouteScript();
  const many = Array.from({ length: 10_001 }, (_, at) => `T${at}`).join();
  script.run(`register b/0 A topics=again,${many} since=none up-to=1`);
  script.run('register b/0 A gone=again since=1 up-to=2');
  script.run(`register b/0 A topics=again gone=${many} since=2 up-to=3`);
  expect(['again', 'T0', 'T1'].filter((topic) => script.run(`route ${topic}`) === 'no route')).toEqual(['T0']);
});

function readBlock(block: string): { comments: string[]; command: string; expected: string } {
  const all = block.trimEnd().split('\n');
  const lines = all.filter((line) => !line.startsWith('#'));
  const comments = all.filter((line) => line.startsWith('#'));
  const bar = lines.includes('----') ? lines.indexOf('----') : lines.length;
  return { comments, command: lines.slice(0, bar).join('').trim(), expected: lines.slice(bar + 1).join('\n') };
}
