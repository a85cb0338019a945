import type { PoppedMessage } from '@batonmq/protocol';
import { PopService } from '../../src/capabilities/pop/pop-service';
import { PopFixture } from './pop-fixture';

interface Life {
  /** Messages that were never consumed after recovery. */
  readonly lost: readonly string[];
  /** Messages that an ordered group skipped. */
  readonly skipped: readonly string[];
  /** Messages delivered long after everything was acked. */
  readonly restless: readonly string[];
}

const GOOD: Life = { lost: [], skipped: [], restless: [] };
const INVISIBLE_MS = 3000;
const STEPS = 120;
/** Long enough for one pass of the task that commits offsets. */
const SETTLED_MS = 150;

type Step = 'send' | 'pop' | 'ack' | 'consumer crash' | 'failover' | 'power loss' | 'wait' | 'settle';

/** @param dice in [0, 40) */
function stepOf(dice: number): Step {
  if (dice < 12) return 'send';
  if (dice < 24) return 'pop';
  if (dice < 32) return 'ack';
  if (dice < 33) return 'consumer crash';
  if (dice < 34) return 'failover';
  return dice < 35 ? 'power loss' : 'wait';
}

/**
 * Runs random acks, missing and late acks, failovers and power losses, followed by a fault-free period.
 * @param script steps that are repeated instead of the random ones
 */
async function runScenario(seed: number, order: boolean, merge: boolean, script?: readonly Step[]): Promise<Life> {
  const work = new PopFixture({ enablePopBufferMerge: merge, enableRetryTopicV2: seed % 2 === 0 }, seed);
  const chance = (limit: number): number => Math.floor(work.world.random.next() * limit);
  await work.start();
  const sent: string[] = [];
  const acked = new Set<string>();
  const skipped: string[] = [];
  const fields = { order: String(order), invisibleTime: String(INVISIBLE_MS) };
  const take = (): PoppedMessage[] => work.take({ ...fields, maxMsgNums: String(1 + chance(5)) });
  const ack = async (one: PoppedMessage): Promise<void> => {
    if ((await work.ack(one)) === 0) acked.add(String(one.message.body));
    for (const queue of order ? [0, 1] : []) {
      for (let number = 0; number < (work.offsets.get(`t@g@${queue}`) ?? 0); number++) {
        if (!acked.has(`${queue}-${number}`)) skipped.push(`${queue}-${number}`);
      }
    }
  };
  const counts: [number, number] = [0, 0];
  let held: PoppedMessage[] = [];
  for (let index = 0; index < STEPS; index++) {
    const step = script?.[index % script.length] ?? stepOf(chance(40));
    if (step === 'send') {
      const queue = chance(2) as 0 | 1;
      const body = `${queue}-${counts[queue]++}`;
      await work.send('t', queue, body);
      // Sent messages are durable, so later faults affect only pop state.
      await work.until(work.store.log.sync());
      sent.push(body);
    } else if (step === 'pop') {
      held.push(...take());
    } else if (step === 'ack') {
      for (const one of held.splice(0, 1 + chance(4))) await ack(one);
    } else if (step === 'consumer crash') {
      held = [];
    } else if (step === 'failover') {
      work.takeOver();
    } else if (step === 'power loss') {
      await work.losePower();
    } else {
      await work.pass(step === 'settle' ? SETTLED_MS : chance(1500));
    }
  }
  for (let round = 0; round < 40 && acked.size < sent.length; round++) {
    for (const one of take()) await ack(one);
    await work.pass(1000);
  }
  await work.pass(INVISIBLE_MS * 5);
  for (let left = take(); left.length > 0; left = take()) for (const one of left) await ack(one);
  await work.pass(INVISIBLE_MS * 5);
  const restless = take().map(({ message }) => String(message.body));
  return { lost: sent.filter((body) => !acked.has(body)), skipped, restless };
}

/** Set POP_SEEDS=200 to run more seeds. */
const SEEDS = Array.from({ length: Number(process.env['POP_SEEDS'] ?? 4) }, (_, seed) => seed + 1);

it.each([
  ['in any order', false, false],
  ['in any order, with buffered checkpoints', false, true],
  ['in order', true, false],
])(
  'every message is consumed despite faults: %s',
  async (_what, order, merge) => {
    for (const seed of SEEDS) expect([seed, await runScenario(seed, order, merge)]).toEqual([seed, GOOD]);
  },
  240_000,
);

/** Each power loss comes when the offsets may have been committed, but before the log's periodic flush. */
const POWER_LOSS_AFTER_POP: readonly Step[] = ['send', 'pop', 'settle', 'power loss'];

it.each(Array.from({ length: Number(process.env['BATONMQ_DEPTH'] ?? 1) }, (_, index) => index + 1))(
  'detects a broker that treats the log as durable too early (seed %i)',
  async (seed) => {
    expect(await runScenario(seed, false, false, POWER_LOSS_AFTER_POP)).toEqual(GOOD);
    // The injected bug.
    const safeEnd = jest.spyOn(PopService.prototype as unknown as { safeEnd(): number }, 'safeEnd');
    safeEnd.mockReturnValue(Infinity);
    const { lost } = await runScenario(seed, false, false, POWER_LOSS_AFTER_POP).finally(() => safeEnd.mockRestore());
    expect(lost.length).toBeGreaterThan(0);
  },
);
