import { join } from 'node:path';
import * as fc from 'fast-check';
import { sequencePatterns } from './support/differential/known-differences';
import { reportMeasurements } from '../../harness/measurements';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { Comparison } from './support/sequences/comparison';
import { sequences, type Sequence } from './support/sequences/operations';
import { startSide } from './support/sequences/sides';
import { interopSuite } from '../../harness/jest/interop-suite';

const PROGRESS_EVERY = 25;
const DEFAULT_RUNS = 200;
const RUNS = Number(process.env['BATONMQ_E2E_SEQUENCES'] ?? DEFAULT_RUNS);
/** A failure prints its seed, and the shortest sequence found that still differs. */
const SEED = Number(process.env['BATONMQ_E2E_SEED'] ?? 1);

/** Responses of RocketMQ that show that a run has reached the edge states. Equal errors on both sides prove little. */
const EDGE_STATES = [
  // empty queues
  'topic pull 19',
  'topic pop 210',
  'topic grpcReceive MESSAGE_NOT_FOUND',
  // nothing committed
  'lmq queryOffset 22',
  'moved consumeStats 0',
  'lmq pull 0',
  'lmq pop 0',
  'lmq assignment 0',
  'lmq grpcSend OK',
  'moved pull 0',
  'moved pull 20',
  'moved pop 0',
  'moved grpcSend OK',
  'moved grpcReceive OK',
  'topic pull 0',
  'topic pop 0',
  'topic sendBack 0',
  'topic grpcReceive OK',
];

interopSuite('random sequences of requests, sent to RocketMQ 5.5.1 and to BatonMQ', ['jdk', 'maven'], () => {
  const stops: (() => Promise<void>)[] = [];
  let comparison: Comparison;

  beforeAll(async () => {
    const directory = await temporaryDirectory('sequences');
    stops.push(() => removeTemporaryDirectory(directory));
    const java = await startSide('java', join(directory, 'java'), stops);
    comparison = new Comparison(java, await startSide('batonmq', join(directory, 'batonmq'), stops));
    stops.push(() => comparison.stop());
    await comparison.start();
  });
  afterAll(async () => {
    for (const stop of stops.reverse()) await stop();
  });

  const unlistedIn = async (sequence: Sequence): Promise<string[]> =>
    (await comparison.differences(sequence)).filter((line) => !sequencePatterns.some((known) => known.test(line)));

  it('get the same codes, fields, properties and messages, except for the listed differences', async () => {
    const unrepeated: string[] = [];
    let count = 0;
    const property = fc.property(sequences, async (sequence) => {
      const first = await unlistedIn(sequence);
      count += 1;
      if (count % PROGRESS_EVERY === 0) process.stderr.write(`${count} sequences compared\n`);
      if (first.length === 0) return;
      process.stderr.write(`${sequence.operations.length} operations: ${first[0]}\n`);
      // On a slow machine, RocketMQ's proxy times out and its broker finds a queue still locked by the previous pop.
      expect(await unlistedIn(sequence)).toEqual([]);
      unrepeated.push(...first);
    });
    await fc.assert(property, { numRuns: RUNS, seed: SEED });
    reportMeasurements('sequences', { sequences: RUNS, seed: SEED, operations: comparison.operations, unrepeated });
    if (RUNS >= DEFAULT_RUNS) expect(EDGE_STATES.filter((outcome) => !comparison.outcomes.has(outcome))).toEqual([]);
  });
});
