import { lmqBugs } from './lmq-bugs';
import { type Mutant, mutatedStore } from './mutant';
import { simulate } from './simulation';
import type { RunConfig } from './run-config';

/** Every mutant must be caught within this many seeds. */
const SEEDS = 400;
const DEPTH = Number(process.env['BATONMQ_DEPTH'] ?? 1);

interface Bug extends Mutant {
  readonly name: string;
  /** Matches the invariants that may catch it. */
  readonly caughtBy: RegExp;
  readonly runConfig?: Partial<RunConfig>;
  /** Needs many seeds, so it runs only in `npm run test:deep`. */
  readonly rare?: true;
  /** A second mutation that disables a safeguard which would mask the first. */
  readonly also?: Mutant;
}

/** One queue, whose topic is deleted now and then. */
const USED_AGAIN: Partial<RunConfig> = {
  role: 'controlled',
  deletions: true,
  targets: { topics: 1, queues: 1 },
  options: { enableControllerMode: true },
};

const WITH_LMQS: Partial<RunConfig> = {
  targets: { topics: 2, queues: 1 },
  options: { enableLmq: true, enableMultiDispatch: true },
};

/** Makes recovery trust the written mark without verifying it. */
const skipMarkVerification: Mutant = {
  file: 'recovery/verify-written-mark.ts',
  find: 'return end === mark && missing === 0;',
  replace: 'return true;',
};

const bugs: readonly Bug[] = [
  {
    name: 'SYNC_FLUSH acknowledges unsynced data',
    file: 'put/put-service.ts',
    find: 'return this.sync ? this.flusher.flushed : this.deps.commitLog.writtenEnd;',
    replace: 'return this.deps.commitLog.writtenEnd;',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'what is written during a sync counts as synced by it',
    rare: true,
    file: 'log/log-flusher.ts',
    find: 'this.flushed = Math.max(this.flushed, Math.min(target, this.log.writtenEnd));',
    replace: 'this.flushed = this.log.writtenEnd;',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'only the newest file is synced',
    file: 'log/commit-log.ts',
    find: `      await this.series.syncFile(start);
    }
  }`,
    replace: `      if (start === this.series.last) await this.series.syncFile(start);
    }
  }`,
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'the directory entry of a new log file is not synced',
    file: 'log/commit-log.ts',
    find: '    await this.files.syncDirs(unsyncedDirs);',
    replace: '',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'a failed sync is ignored',
    file: 'log/log-flusher.ts',
    find: "this.log.fail('syncing the commit log failed', cause);",
    replace: 'void cause; this.flushed = target;',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
    runConfig: { faults: true, powerLosses: 1 },
  },
  {
    name: 'after a failed sync the page cache is trusted',
    file: 'log/log-repair.ts',
    find: '    log.series.write(bytes, 0, bytes.length, at);',
    replace: '',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
    // Later writes to the same page would mask the bug, so use files larger than one page. It takes a failed sync of a
    // full page, a repair and a power loss, in this order: long runs with no other faults have that in about one seed
    // of seven.
    runConfig: {
      role: 'alone',
      faults: 'sync',
      damage: false,
      steps: 100,
      writeBackRate: 0,
      targets: { topics: 1, queues: 1 },
      powerLosses: 1,
      options: { enableControllerMode: false, flushDiskType: 'SYNC_FLUSH', mappedFileSizeCommitLog: 65_536 },
    },
  },
  {
    name: 'truncate-then-crash: a truncation is not synced',
    file: 'log/commit-log.ts',
    find: '    this.truncateInFiles(offset);\n    await this.series.sync();',
    replace: '    this.truncateInFiles(offset);',
    caughtBy: /the log ends with a message|log is intact|queue matches the log|reads stay below/,
  },
  {
    name: 'cut-comes-back: a truncation leaves the bytes',
    file: 'file-series.ts',
    find: `    const file = this.file(last);
    file.truncateSync(position - last);`,
    replace: '    const file = this.file(last);',
    caughtBy: /the log ends with a message|log is intact|queue/,
  },
  {
    name: 'shared-queue-offset: next offsets are the ends of the queues',
    file: 'replica-log.ts',
    find: 'queue.nextOffset = nextAfter(header.queueOffset, queue.nextOffset);',
    replace: '',
    caughtBy: /queue offsets are unique/,
  },
  {
    name: 'dispatch continues above the confirm offset',
    file: 'dispatch/dispatch-service.ts',
    find: 'dispatcher.run(this.confirmOffset(), DISPATCH_PER_TICK)',
    replace: 'dispatcher.run(Infinity, DISPATCH_PER_TICK)',
    caughtBy: /never halts: dispatch reached/,
  },
  {
    name: 'recovery shows everything, confirmed or not',
    file: 'recovery/recover.ts',
    find: 'if (header.physicalOffset + size > confirmed) return;',
    replace: '',
    caughtBy: /reads stay below the confirm offset/,
  },
  {
    name: 'recovery begins where the log is safe but queues are not',
    file: 'checkpoint.ts',
    find: 'Math.min(this.logTimestamp, this.queuesTimestamp) - MARGIN_MS',
    replace: 'this.logTimestamp + MARGIN_MS',
    caughtBy: /queue|index is complete/,
  },
  {
    name: 'the first undispatched record is skipped',
    file: 'recovery/recover.ts',
    find: 'if (header.physicalOffset >= dispatchFrom)',
    replace: 'if (header.physicalOffset > dispatchFrom + 1)',
    caughtBy: /queue|offset/,
  },
  {
    name: 'the index is not truncated with the log',
    file: 'store/store-services.ts',
    find: '      this.deps.index?.truncateAbove(offset);',
    replace: '',
    caughtBy: /index/,
  },
  {
    name: 'times may go back under a new master',
    file: 'store/store-services.ts',
    find: 'deps.appender.lastTimestamp = Math.max(deps.appender.lastTimestamp, timestamp);',
    replace: 'void timestamp;',
    caughtBy: /times do not go back|queue/,
    runConfig: { role: 'controlled', options: { enableControllerMode: true } },
  },
  {
    name: 'records are accepted without checking CRC and offset',
    file: 'recovery/scan-log.ts',
    find: 'holds && !(offset >= this.tornFrom && this.check.isTorn(header, cursor.buffer, cursor.at))',
    replace: 'true',
    caughtBy: /log/,
    runConfig: { powerLosses: 1 },
  },
  {
    name: 'a reset queue reuses its offsets',
    rare: true,
    file: 'queue/consume-queue.ts',
    find: '      this.resetToEmpty();\n',
    replace: '      this.resetToEmpty();\n      this.nextOffset = 1;\n',
    caughtBy: /queue offsets are unique/,
    runConfig: USED_AGAIN,
  },
  {
    name: 'a record at offset 0 does not reset its queue',
    file: 'replica-log.ts',
    find: 'return queueOffset === 0 ? count : ',
    replace: 'return ',
    caughtBy: /queue/,
    runConfig: USED_AGAIN,
  },
  {
    name: 'after a power loss queues count as written, as after a kill',
    file: 'store/written-mark.ts',
    find: 'line === this.line(Number(digits))',
    replace: 'true',
    also: skipMarkVerification,
    caughtBy: /queue|offset|log is intact|index is complete/,
    runConfig: { powerLosses: 1 },
  },
  {
    name: 'queues count as written before they are',
    file: 'store/housekeeping.ts',
    find: '    this.round ??=',
    replace: '    this.advanceWrittenMark(dispatcher.position);\n    this.round ??=',
    also: skipMarkVerification,
    caughtBy: /queue|offset/,
    runConfig: { powerLosses: 0 },
  },
  {
    name: 'after a truncation queues count as written beyond it',
    file: 'store/store-services.ts',
    find: '      this.directoryLock.setWrittenMark(-1);',
    replace: '',
    also: skipMarkVerification,
    caughtBy: /queue|offset|log/,
    runConfig: { powerLosses: 0 },
  },
  {
    name: 'rebuilt queues still count as written',
    file: 'recovery/recover.ts',
    find: '    deps.invalidateMark();',
    replace: '',
    caughtBy: /queue|offset|index is complete/,
    runConfig: { powerLosses: 0, interruptedStarts: 1, deletions: true, steps: 60 },
  },
  {
    name: 'what the killed process wrote to queues counts as synced',
    rare: true,
    file: 'recovery/recover.ts',
    find: '  queues.markUnsynced(from);',
    replace: '',
    caughtBy: /queue|offset/,
  },
  {
    name: 'what the killed process wrote to the log counts as synced',
    file: 'recovery/recover.ts',
    find: "  if (way !== 'stopped') for (const start of log.series.starts)",
    replace: "  if (way === 'lost') for (const start of log.series.starts)",
    caughtBy: /acknowledged messages survive|consumed messages survive|log is intact|log is corrupt/,
  },
  {
    name: 'units read ahead stay after a truncation of their queue',
    rare: true,
    file: 'read/unit-windows.ts',
    find: 'window.removals === series.removals && ',
    replace: '',
    caughtBy: /queue is contiguous|a consumer gets what was put/,
  },
  {
    name: 'parts of the log stay in memory after a truncation',
    rare: true,
    file: 'store/store-services.ts',
    find: '      this.readService.reset();\n',
    replace: '',
    caughtBy: /queue is contiguous|a consumer gets what was put/,
  },
  ...lmqBugs.map((bug) => ({ caughtBy: /LMQ|lmqindex/, runConfig: WITH_LMQS, ...bug })),
];

/** Verification could otherwise mask a written mark that is too high. */
it('the written mark is correct without verification', async () => {
  const store = mutatedStore(skipMarkVerification);
  for (let seed = 1; seed <= Math.min(10 * DEPTH, SEEDS / 4); seed++) {
    expect((await simulate(seed, store)).why).toBe('');
  }
});

describe('store mutants', () => {
  it.each(bugs.filter(({ rare }) => DEPTH > 1 || !rare))('$name', async ({ caughtBy, runConfig, also, ...mutant }) => {
    const store = mutatedStore(mutant, ...(also === undefined ? [] : [also]));
    // LMQs take operations away from the other queues, so only their own bugs run with them.
    const options = { enableLmq: false, ...runConfig?.options };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const outcome = await simulate(seed, store, { ...runConfig, options });
      if (outcome.failed) {
        expect(outcome.why).toMatch(caughtBy);
        return;
      }
    }
    throw new Error(`not caught within ${SEEDS} seeds`);
  });
});
