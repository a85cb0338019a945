import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RecordChecksums } from '../src/damage/record-checksums';
import { hostOfBoot, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

// Slot 102 has two bytes in each of the first two sectors. All these slots pass their own check.
it.each([
  ['has lost its first sector', 102, '000001a4', false],
  ['has lost its second sector', 102, '01a40000', false],
  ['is intact in two sectors', 102, '010101a4', true],
  ['has zeros within one sector', 101, '000001a4', true],
])('a checksum slot that %s', (_name, slot, hex, isKnown) => {
  const directory = tempRoot();
  const content = Buffer.alloc(1024);
  content.write(hex, 5 * slot, 'hex');
  writeFileSync(join(directory, '0'.repeat(20)), content);
  const checksums = new RecordChecksums(hostOfBoot('a'), directory, 1 << 20, false);
  expect(checksums.has(91 * slot)).toBe(isKnown);
  checksums.close();
});

it('a checksum slot in which the file ends is unknown', () => {
  const directory = tempRoot();
  writeFileSync(join(directory, '0'.repeat(20)), Buffer.from('010101a400' + 'a5', 'hex'));
  const checksums = new RecordChecksums(hostOfBoot('a'), directory, 1 << 20, false);
  expect([checksums.has(0), checksums.has(91)]).toEqual([true, false]);
  checksums.close();
});
