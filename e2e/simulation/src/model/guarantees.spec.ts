import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARANTEES, HAZARDS, type Hazard } from './guarantees';

const ACK_RULES = { one: 'inSyncReplicas=1', several: 'inSyncReplicas = k ≥ 2', all: 'allAckInSyncStateSet=true' };
const VISIBLE = { one: "the master's log", several: 'what k members have', all: 'what all members have' };

it('docs/evaluation/durability.md shows the table that the simulation uses', () => {
  const page = readFileSync(join(__dirname, '../../../../docs/evaluation/durability.md'), 'utf8');
  const [header, , ...rows] = (/(^\|.*\n)+/m.exec(page)?.[0] ?? '')
    .replace(/[`*]| \(default\)/g, '')
    .trim()
    .split('\n')
    .map((line) =>
      line
        .slice(1, -1)
        .split('|')
        .map((cell) => cell.trim()),
    );
  const hazards = Object.keys(HAZARDS) as Hazard[];
  expect(header).toEqual(['acknowledgement', 'flushDiskType', ...Object.values(HAZARDS), 'consumers see']);
  expect(rows).toEqual(
    GUARANTEES.map(({ ack, flush, loses }) => [
      ACK_RULES[ack],
      flush,
      ...hazards.map((one) => loses[one]),
      VISIBLE[ack],
    ]),
  );
});
