import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { REFUSALS, type RefusalName } from '../src/refusals';
import { chinese } from '../ui/i18n/chinese';
import { chineseRefusals } from '../ui/i18n/chinese-refusals';
import { indentJson } from '../ui/pages/messages/indent-json';

describe('the Chinese texts', () => {
  const placeholdersOf = (text: string) => text.match(/\{\w+\}/g)?.sort();

  it('have the placeholders of the English ones', () => {
    for (const [english, text] of Object.entries(chinese)) {
      expect(placeholdersOf(text)).toEqual(placeholdersOf(english));
    }
    for (const [name, [, english]] of Object.entries(REFUSALS)) {
      expect(placeholdersOf(chineseRefusals[name as RefusalName])).toEqual(placeholdersOf(english));
    }
  });

  it('are all used', () => {
    const ui = join(__dirname, '../ui');
    const files = readdirSync(ui, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /(?<!chinese)\.tsx?$/.test(name),
    );
    const source = files.map((name) => readFileSync(join(ui, name), 'utf8')).join();
    expect(Object.keys(chinese).filter((english) => !source.includes(`'${english}'`))).toEqual([]);
  });
});

it.each([
  [
    '{"id":9007199254740993, "a":[ "x, \\"{y}: " ,{}]}',
    '{\n  "id": 9007199254740993,\n  "a": [\n    "x, \\"{y}: ",\n    {}\n  ]\n}',
  ],
  ['{"cut off":', undefined],
  ['42', undefined],
])('indentJson(%j)', (text, expected) => expect(indentJson(text)).toBe(expected));
