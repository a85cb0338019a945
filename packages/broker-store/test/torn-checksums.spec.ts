import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RecordChecksums } from '../src/damage/record-checksums';
import { hostOfBoot, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

it('a checksum slot in which the file ends is unknown', () => {
  const directory = tempRoot();
  writeFileSync(join(directory, '0'.repeat(20)), Buffer.from('010101a4' + 'a5', 'hex'));
  const checksums = new RecordChecksums(hostOfBoot('a'), directory, 1 << 20, false);
  expect([checksums.has(0), checksums.has(91)]).toEqual([true, false]);
  checksums.close();
});
