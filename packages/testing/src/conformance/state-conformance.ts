import type { Capability } from '@batonmq/broker';
import { textOf } from '@batonmq/host';
import type { StoredMessage } from '@batonmq/message';
import { TestingError } from '../errors';
import { TestBroker } from './test-broker';

/** A feature whose state is derived from the log, and how to exercise it. */
export interface StateSubject {
  readonly capabilities: readonly Capability[];
  /** RocketMQ keys for the broker. The key index is disabled by default, because no state may depend on it. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Makes the broker store an input with this body. */
  send(broker: TestBroker, body: string): Promise<unknown>;
  /** Does what clients do after a failure, such as repeating a commit. */
  recover?(broker: TestBroker): Promise<unknown>;
  /** The virtual time in ms after which an input has had its effect. */
  readonly settleMs: number;
  /** Each input in the log must reach this topic once. Omit it if the feature has no outputs. */
  readonly outputTopic?: string;
  /** The bodies that must reach `outputTopic`. Default: those that were sent and are in the log. */
  expected?(log: readonly StoredMessage[]): readonly string[];
  /** What else is wrong with the state, given the records of the log. */
  problems?(broker: TestBroker, log: readonly StoredMessage[]): readonly string[];
  /** Whether an output may be repeated after a failure. Default: false. */
  readonly allowsDuplicates?: boolean;
  /** Crashes only at every nth file operation. An odd number keeps both kills and power losses. Default: 1. */
  readonly crashStep?: number;
}

/** A check resolves with descriptions of what went wrong, at most five. */
export type ConformanceCheck = (subject: StateSubject) => Promise<string[]>;

const BODIES = ['first', 'second', 'third'];
const REFILL = ['fourth', 'fifth'];
/** Longer than the interval between snapshots. */
const SNAPSHOT_MS = 5500;
/** The second failure comes within this many file operations of the restart, which covers recovery and a snapshot. */
const RESTART_OPERATIONS = 97;
const MAX_PROBLEMS = 5;

/**
 * The checks that every state machine must pass, by name. They run a standalone broker in virtual time. After each
 * failure, the outputs must match the inputs that the log still has, the state must equal that of a broker which has
 * rebuilt it from the log, and an idle broker must append nothing.
 * @example
 * it.each(Object.entries(stateConformance))('%s', async (_name, check) => expect(await check(subject)).toEqual([]));
 */
export const stateConformance: Readonly<Record<string, ConformanceCheck>> = {
  'starts empty': (subject) => each([0], String, async () => verify(subject, await completed(subject))),

  'crashes at every file operation': (subject) => crashes(subject, false),

  'crashes twice in a row': (subject) => crashes(subject, true),

  'is truncated at every record and refilled': async (subject) => {
    const offsets = (await completed(subject)).records.map(({ physicalOffset }) => physicalOffset);
    const cases = offsets.flatMap((offset) => [false, true].map((isKilled) => ({ offset, isKilled })));
    return each(cases, JSON.stringify, async ({ offset, isKilled }) => {
      const broker = await completed(subject);
      await broker.wait(broker.broker.store.log.truncate(offset));
      // Tables that were ahead of the log need a new key, which the next role change makes.
      if (!broker.broker.core.metadata.followsLog) await broker.start();
      await broker.pass(1000, () => broker.broker.role.isMaster);
      for (const body of REFILL) await subject.send(broker, body);
      if (isKilled) await broker.start();
      return verify(subject, broker);
    });
  },

  'is promoted at every prefix': async (subject) => {
    const original = await completed(subject);
    const ends = original.records.map(({ physicalOffset, totalSize }) => physicalOffset + totalSize);
    return each(
      ends,
      (end) => `log end ${end}`,
      async (end) => verify(subject, await copyOf(subject, original, end)),
    );
  },
};

async function each<T>(
  cases: readonly T[],
  nameOf: (one: T) => string,
  run: (one: T) => Promise<string[]>,
): Promise<string[]> {
  const problems: string[] = [];
  for (const one of cases) {
    const found = await run(one).catch((error: unknown) => [textOf(error)]);
    problems.push(...found.map((problem) => `${nameOf(one)}: ${problem}`));
    if (problems.length >= MAX_PROBLEMS) break;
  }
  return problems.slice(0, MAX_PROBLEMS);
}

async function started({ capabilities, properties = {} }: StateSubject, seed = 1): Promise<TestBroker> {
  const broker = new TestBroker(capabilities, properties, { seed });
  await broker.start();
  return broker;
}

/** Takes one snapshot while inputs are outstanding, and one after all are done. */
async function work(subject: StateSubject, broker: TestBroker): Promise<void> {
  const [first = '', ...others] = BODIES;
  await subject.send(broker, first);
  await broker.pass(SNAPSHOT_MS - 1000);
  for (const body of others) await subject.send(broker, body);
  await broker.pass(subject.settleMs + SNAPSHOT_MS);
}

async function completed(subject: StateSubject): Promise<TestBroker> {
  const broker = await started(subject);
  await work(subject, broker);
  return broker;
}

async function copyOf(subject: StateSubject, original: TestBroker, end: number): Promise<TestBroker> {
  const startWallMs = original.broker.core.host.clock.wallMs();
  const copy = new TestBroker(subject.capabilities, subject.properties ?? {}, { seed: 1, startWallMs });
  copy.copyFrom(original, end);
  await copy.start();
  return copy;
}

async function crashes(subject: StateSubject, isTwice: boolean): Promise<string[]> {
  const { crashStep = 1 } = subject;
  // Such a step could select no operation, and the check would then pass without a crash.
  if (!Number.isInteger(crashStep) || crashStep < 1) {
    throw new TestingError('BAD_OPTION', `crashStep: expected a whole number of at least 1, found ${crashStep}`);
  }

  const reference = await started(subject);
  const before = reference.operations;
  await work(subject, reference);
  const counts = Array.from({ length: reference.operations - before }, (_, count) => count);

  return each(
    counts.filter((count) => count % crashStep === 0),
    (count) => `operation ${count}`,
    async (count) => {
      const broker = await started(subject);
      const untilFailure = (run: Promise<void>): Promise<void> =>
        run.catch((error: unknown) => (broker.isRunning ? Promise.reject(error as Error) : undefined));

      // Each operation gets a power loss in one of the two checks, and a kill in the other.
      broker.failAfter(count, count % 2 === Number(isTwice) ? 'crash' : 'kill');
      await untilFailure(work(subject, broker));
      if (isTwice) {
        broker.failAfter((count * 31) % RESTART_OPERATIONS, count % 4 < 2 ? 'crash' : 'kill');
        await untilFailure(broker.start().then(() => broker.pass(SNAPSHOT_MS)));
      }

      broker.failAfter(Infinity, 'kill');
      await broker.start();
      await subject.send(broker, REFILL[0] as string);
      return verify(subject, broker);
    },
  );
}

async function verify(subject: StateSubject, broker: TestBroker): Promise<string[]> {
  await subject.recover?.(broker);
  await broker.pass(subject.settleMs);
  const { records } = broker;
  const problems = [...outputProblems(subject, records), ...(subject.problems?.(broker, records) ?? [])];
  const end = broker.log.length;
  const copy = await copyOf(subject, broker, end);
  await copy.pass(1100);
  if (copy.log.length > end) return [...problems, `an idle broker appended to ${copy.records.at(-1)?.topic}`];
  // The copy did not rebuild its topics and groups.
  const [own, rebuilt] = [broker, copy].map((one) =>
    JSON.stringify([...one.broker.core.state.digests()].filter(([name]) => name !== 'metadata')),
  );
  return own === rebuilt ? problems : [...problems, `expected the digests ${rebuilt} of the log, found ${own}`];
}

function outputProblems(subject: StateSubject, log: readonly StoredMessage[]): string[] {
  const { outputTopic, allowsDuplicates = false } = subject;
  if (outputTopic === undefined) return [];
  const bodiesOf = (records: readonly StoredMessage[]): string[] => records.map(({ body }) => String(body));
  const outputs = bodiesOf(log.filter(({ topic }) => topic === outputTopic));
  const expected = subject.expected?.(log) ?? [...BODIES, ...REFILL].filter((body) => bodiesOf(log).includes(body));
  return expected.flatMap((body) => {
    const count = outputs.filter((one) => one === body).length;
    return count === 1 || (count > 1 && allowsDuplicates) ? [] : [`"${body}" reached ${outputTopic} ${count} times`];
  });
}
