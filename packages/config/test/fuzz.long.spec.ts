import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { formatProperties, parseProperties } from '../src';

/**
 * Fuzzes the properties parser, which also handles the bodies of requests 25, 318 and 1009. Accepted input must
 * round-trip. FUZZ sets the number of inputs.
 */
const samples = ['broker.conf', 'namesrv.conf'].map((name) => readFileSync(join(__dirname, 'data', name)));
const odd = Buffer.from('#c\n!d\r\n a\\ b : c\\\n  d\\u00e4\nkey\\=x=\\ty\n=\n\\:\\=\n');
const effort = fuzzEffort(process, 4000);

jest.setTimeout(24 * 3600_000);

it('properties files are parsed or rejected', () => {
  const accepted = fuzz(
    { ...effort, samples: [...samples, odd], expectedErrorCodes: ['CONFIG_UNREADABLE'] },
    (bytes) => {
      const properties = parseProperties(bytes.toString());
      expect(parseProperties(formatProperties(properties))).toEqual(properties);
    },
  );
  expect(accepted).toBeGreaterThan(effort.inputs / 100);
});
