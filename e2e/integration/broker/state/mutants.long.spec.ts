import { Leadership, LogApplier, Snapshots, TimerLeader } from '@batonmq/broker/internals';
import { stateConformance, type ConformanceCheck, type StateSubject } from '@batonmq/testing';
import { planFeatures, runScenario } from '@batonmq/simulation';
import { allowErrorLogs } from '../../support/error-logs';
import { CRASH_STEP, subjects } from './subjects';

/** A bug that BatonMQ once had in one feature. It would now be in the runtime. */
interface Mutant {
  readonly name: string;
  readonly subject: StateSubject;
  readonly check: string;
  readonly mutate: () => void;
  readonly detectedBy: RegExp;
}

interface SnapshotInternals {
  isTrueOfLog(): boolean;
}

const trustSnapshots = (): unknown =>
  jest.spyOn(Snapshots.prototype as unknown as SnapshotInternals, 'isTrueOfLog').mockReturnValue(true);

const mutants: readonly Mutant[] = [
  ...(['timers', 'delay levels', 'pop redeliveries'] as const).map((feature) => ({
    name: `saved progress outlives a truncation (${feature})`,
    subject: subjects[feature],
    check: 'is truncated at every record and refilled',
    mutate: () => {
      trustSnapshots();
      jest.spyOn(Snapshots.prototype, 'invalidateAbove').mockReturnValue();
    },
    detectedBy: /reached .* 0 times|expected the digests/,
  })),
  {
    name: 'progress is saved before the log that it covers, so new timers are skipped after a power loss',
    subject: subjects.timers,
    check: 'crashes at every file operation',
    mutate: () => {
      trustSnapshots();
      jest.spyOn(Snapshots.prototype as unknown as { syncLog(): unknown }, 'syncLog').mockReturnValue(undefined);
    },
    detectedBy: /reached T 0 times|expected the digests/,
  },
  {
    name: 'a failover repeats the last delayed messages',
    subject: subjects['delay levels'],
    check: 'is promoted at every prefix',
    mutate: () => void jest.spyOn(Leadership.prototype, 'isInherited').mockReturnValue(false),
    detectedBy: /reached T 2 times/,
  },
  {
    name: 'progress is replicated ahead of the deliveries',
    subject: subjects.timers,
    check: 'is promoted at every prefix',
    mutate: () => {
      const { step } = TimerLeader.prototype;
      jest.spyOn(TimerLeader.prototype, 'step').mockImplementation(function (this: TimerLeader, now) {
        const before = this.progress;
        const waitMs = step.call(this, now);
        if (this.progress !== before) this.progress = this.progress?.map(([ms, below]) => [ms + 5000, below + 5000]);
        return waitMs;
      });
    },
    detectedBy: /reached T 0 times/,
  },
];

afterEach(() => jest.restoreAllMocks());

it.each(mutants)('the conformance suite detects: $name', async ({ subject, check, mutate, detectedBy }) => {
  mutate();
  const problems = await (stateConformance[check] as ConformanceCheck)({ ...subject, crashStep: CRASH_STEP });
  expect(problems).toContainEqual(expect.stringMatching(detectedBy));
});

it('the simulation detects a slave that misses progress', async () => {
  allowErrorLogs(/./);
  const applier = LogApplier.prototype as unknown as { advance(): void };
  const { advance } = applier;
  const slaves = new Set<unknown>();
  jest.spyOn(applier, 'advance').mockImplementation(function (this: { deps: { store: unknown } }, ...record) {
    if (!slaves.has(this.deps.store)) advance.apply(this, record);
  });
  const plan = { ...planFeatures(1), settings: [], workloads: ['delay-levels'] };
  const rounds = [{ durationMs: 3000, faults: [], quiet: [] }];
  const { violations } = await runScenario({ ...plan, rounds }, ({ brokers }) =>
    brokers[1]?.onCreated(({ store }) => slaves.add(store)),
  );
  expect(violations).toContainEqual(expect.stringMatching(/^derived state: delayed-messages differs/));
});
