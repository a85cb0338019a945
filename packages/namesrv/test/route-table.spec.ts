import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { retainedEntries } from '@batonmq/simulator/internals';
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
  if (isRewriting) writeFileSync(path, `${stories.map((story) => `## ${replay(story)}`).join('\n\n')}\n`);

  it.each(stories.map((story) => [story.split('\n')[0] as string, story]))('%s', (_title, story) => {
    if (!isRewriting) expect(replay(story)).toBe(story.trimEnd());
  });
});

it('keeps the routes of only the last 10,000 topics that a broker deleted', () => {
  const script = new RouteScript();
  const many = Array.from({ length: 10_001 }, (_, at) => `T${at}`).join();
  script.run(`register b/0 A topics=again,${many} since=none up-to=1`);
  script.run('register b/0 A gone=again since=1 up-to=2');
  script.run(`register b/0 A topics=again gone=${many} since=2 up-to=3`);
  expect(['again', 'T0', 'T1'].filter((topic) => script.run(`route ${topic}`) === 'no route')).toEqual(['T0']);
});

it('releases the topic names that it has collected when a chunked registration ends', () => {
  const topics = ['T', 'U', 'V'];
  const script = new RouteScript();
  script.run(`register b/0 A topics=${topics.join()} since=none up-to=1 more=true`);
  script.run('register b/0 A since=1 up-to=2 more=true');
  const before = retainedEntries(script);

  script.run('register b/0 A since=2 up-to=3');

  expect(retainedEntries(script)).toBe(before - topics.length);
});

/** Runs a scenario on a new route table, and returns its text with the actual output after each command. */
function replay(story: string): string {
  const script = new RouteScript();
  const [title, ...blocks] = story.trimEnd().split(/\n\n+/);
  const replayed = blocks.map((block) => {
    const [input = ''] = block.split('\n----');
    const command = input.replace(/^#.*\n/gm, '');
    return `${input}\n----\n${script.run(command)}`;
  });
  return [title, ...replayed].join('\n\n');
}
