import { brokerConfig, readConfig } from '../src';
import { loadConfigLines } from '../src/load-config-file';

function reportable(...text: string[]) {
  const files = { stat: () => undefined, readAll: () => Buffer.from(text.join('\n')) };
  const { map, lines } = loadConfigLines(
    files,
    text[0] === '{' ? 'conf.json' : 'conf',
    [brokerConfig],
    'properties or JSON',
  );
  return readConfig(brokerConfig, map, 'conf', undefined, lines).reportable;
}

it('gives lines and known keys, and nothing of the text of the file', () => {
  const warnings = reportable(
    '# comment',
    'brokerNme=\\',
    '  hunter2',
    'hunter2',
    'brokerName=a # hunter2',
    'sendMessageThreadPoolNums=99',
    'isEnablePopLog=true',
  );
  expect(warnings.map(({ kind, line, key }) => [kind, line, key])).toEqual([
    ['misspelt', 2, 'brokerName'],
    ['unknown', 4, undefined],
    ['doubtful', 5, 'brokerName'],
    ['harmless', 6, 'sendMessageThreadPoolNums'],
    ['harmless', 7, 'enablePopLog'],
  ]);
  expect(JSON.stringify(warnings)).not.toMatch(/hunter2|brokerNme/);
});

it('finds the lines of a JSON file', () => {
  expect(reportable('{', '"brokerId": 1, "brokerNme": "a",', '// "brokerNme": "b"', 'hunter2: 1 }')).toMatchObject([
    { line: 2 },
    { line: 4 },
  ]);
});
