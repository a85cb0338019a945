import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { pair } from '@batonmq/message';
import { filterOf } from './sql-filters';

// In this test, a message consists of its properties alone.
jest.mock('@batonmq/message', () => ({
  ...jest.requireActual<object>('@batonmq/message'),
  propertiesOf: (message: Buffer) => message.toString(),
}));

const FILTERS = 20;
/** The filters have 0.3 MB of text, and take up to 50 times as much while they are compiled. */
const MAX_IDLE_BYTES = 5_000_000;

/**
 * Returns an expression that selects the messages of one region, and takes as much memory as its length allows. The
 * padding `a=a=a...` has one operator for every two characters. It is never true, because no message has an `a`.
 */
function largeExpressionFor(region: number): string {
  const padding = Array<string>(199).fill('a').join('=');
  return [`region=${region}`, ...Array<string>(40).fill(padding)].join(' or ');
}

async function liveHeapBytes(): Promise<number> {
  // A WeakRef keeps its target until the end of the task.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return process.memoryUsage().heapUsed;
}

it('keeps only the text of an idle filter, and compiles it again when needed', async () => {
  const bytesBefore = await liveHeapBytes();
  const filterByRegion = Array.from({ length: FILTERS }, (_, region) => filterOf(largeExpressionFor(region)));
  const bytesAfter = await liveHeapBytes();
  expect(bytesAfter - bytesBefore).toBeLessThan(MAX_IDLE_BYTES);

  const message = Buffer.from(pair('region', '7'));
  expect(filterByRegion[6]?.matchesMessage?.(message, 0)).toBe(false);
  expect(filterByRegion[7]?.matchesMessage?.(message, 0)).toBe(true);
});
