import { lmqBugs } from './lmq-bugs';
import { type Mutant, mutatedStore } from './mutant';
import { simulate } from './simulation';
import type { RunConfig } from './run-config';
import { ASYNC_FLUSH, CONTROLLED, LARGE_FILES, NO_MANIFEST, RARE_QUEUE_SYNCS, SIX_QUEUES, script } from './scripts';

const DEPTH = Number(process.env['BATONMQ_DEPTH'] ?? 1);

interface Bug extends Mutant {
  readonly name: string;
  /** Matches the invariants that may catch it. */
  readonly caughtBy: RegExp;
  /** A script with which every seed must catch the bug. */
  readonly runConfig: Partial<RunConfig>;
  /** A second mutation that disables a safeguard which would mask the first. */
  readonly also?: Mutant;
}

/** Makes recovery trust the written mark without verifying it. */
const skipMarkVerification: Mutant = {
  file: 'recovery/verify-written-mark.ts',
  find: 'return end === mark && missing === 0;',
  replace: 'return true;',
};

const bugs: readonly Bug[] = [
  {
    name: 'SYNC_FLUSH acknowledges unsynced data',
    runConfig: script(['put', 'tick', 'acknowledge', 'power loss']),
    file: 'put/put-service.ts',
    find: 'return this.sync ? this.flusher.flushed : this.deps.commitLog.writtenEnd;',
    replace: 'return this.deps.commitLog.writtenEnd;',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'what is appended during a sync counts as synced by it',
    runConfig: script(['put', 'tick', 'put', 'acknowledge', 'power loss']),
    file: 'log/log-flusher.ts',
    find: 'this.flushed = Math.max(this.flushed, Math.min(target, this.log.writtenEnd));',
    replace: 'this.flushed = this.log.end;',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'only the newest file is synced',
    runConfig: script(['put', 'put', 'acknowledge', 'power loss']),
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
    runConfig: script(['put', 'acknowledge', 'power loss']),
    file: 'log/commit-log.ts',
    find: '    await this.files.syncDirs(unsyncedDirs);',
    replace: '',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'a failed sync is ignored',
    runConfig: script(['fail syncs', 'put', 'put', 'put', 'acknowledge', 'repair', 'power loss'], LARGE_FILES),
    file: 'log/log-flusher.ts',
    find: "this.log.fail('syncing the commit log failed', cause);",
    replace: 'void cause; this.flushed = this.log.writtenEnd;',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'after a failed sync the page cache is trusted',
    runConfig: script(
      ['fail syncs', 'put', 'put', 'put', 'acknowledge', 'repair', 'put', 'acknowledge', 'power loss'],
      LARGE_FILES,
    ),
    file: 'log/log-repair.ts',
    find: '    log.series.write(bytes, 0, bytes.length, at);',
    replace: '',
    caughtBy: /acknowledged messages survive|consumed messages survive/,
  },
  {
    name: 'truncate-then-crash: a truncation is not synced',
    runConfig: script(['put', 'acknowledge', 'truncate', 'power loss']),
    file: 'log/commit-log.ts',
    find: '    this.truncateInFiles(offset);\n    await this.series.sync();',
    replace: '    this.truncateInFiles(offset);',
    caughtBy: /the log ends with a message|log is intact|queue matches the log|reads stay below/,
  },
  {
    name: 'cut-comes-back: a truncation leaves the bytes',
    runConfig: script(['put', 'acknowledge', 'truncate', 'kill']),
    file: 'file-series.ts',
    find: `    const file = this.file(last);
    file.truncateSync(position - last);`,
    replace: '    const file = this.file(last);',
    caughtBy: /the log ends with a message|log is intact|queue/,
  },
  {
    name: 'shared-queue-offset: next offsets are the ends of the queues',
    runConfig: script(['change role', 'put', 'put', 'change role', 'put', 'acknowledge'], CONTROLLED),
    file: 'replica-log.ts',
    find: 'queue.nextOffset = nextAfter(header, queue);',
    replace: '',
    caughtBy: /queue offsets are unique/,
  },
  {
    name: 'dispatch continues above the confirm offset',
    runConfig: script(['put', 'acknowledge', 'wait'], CONTROLLED),
    file: 'dispatch/dispatch-service.ts',
    find: 'dispatcher.run(this.confirmOffset(), DISPATCH_PER_TICK)',
    replace: 'dispatcher.run(Infinity, DISPATCH_PER_TICK)',
    caughtBy: /never halts: dispatch reached/,
  },
  {
    name: 'recovery shows everything, confirmed or not',
    runConfig: script(['put', 'acknowledge', 'kill'], CONTROLLED),
    file: 'recovery/recover.ts',
    find: 'if (header.physicalOffset + size > confirmed) return;',
    replace: '',
    caughtBy: /reads stay below the confirm offset/,
  },
  {
    name: 'recovery begins where the log is safe but queues are not',
    runConfig: script(['put', 'wait', 'put', 'wait', 'power loss'], RARE_QUEUE_SYNCS),
    file: 'checkpoint.ts',
    find: 'Math.min(this.logTimestamp, this.queuesTimestamp) - MARGIN_MS',
    replace: 'this.logTimestamp + MARGIN_MS',
    caughtBy: /queue|index is complete/,
  },
  {
    name: 'the first undispatched record is skipped',
    // The replay begins at offset 0, where a record must get its unit.
    runConfig: script(['put to A', 'acknowledge', 'power loss'], NO_MANIFEST),
    file: 'recovery/recover.ts',
    find: 'if (header.physicalOffset >= dispatchFrom)',
    replace: 'if (header.physicalOffset > dispatchFrom + 1)',
    caughtBy: /queue|offset/,
  },
  {
    name: 'the index is not truncated with the log',
    runConfig: script(['put', 'acknowledge', 'check', 'truncate', 'put', 'acknowledge', 'check']),
    file: 'store/store-services.ts',
    find: '      this.deps.index?.truncateAbove(offset);',
    replace: '',
    caughtBy: /index/,
  },
  {
    name: 'times may go back under a new master',
    runConfig: script(['change role', 'put', 'put', 'change role', 'put', 'acknowledge'], CONTROLLED),
    file: 'store/store-services.ts',
    find: 'deps.appender.lastTimestamp = Math.max(deps.appender.lastTimestamp, timestamp);',
    replace: 'void timestamp;',
    caughtBy: /times do not go back|queue/,
  },
  {
    name: 'records are accepted without checking CRC and offset',
    runConfig: script(['put', 'tick', 'power loss'], ASYNC_FLUSH, LARGE_FILES, { steps: 300 }),
    file: 'recovery/scan-log.ts',
    find: 'holds && !(offset >= this.tornFrom && this.check.isTorn(header, cursor.buffer, cursor.at))',
    replace: 'true',
    // A record whose properties are torn shows first as a missing key.
    caughtBy: /log|index is complete/,
  },
  {
    name: 'a reset queue reuses its offsets',
    runConfig: script(
      [
        'put',
        'acknowledge',
        'confirm',
        'delete topic',
        'put',
        'acknowledge',
        'kill',
        'confirm',
        'check',
        'put',
        'acknowledge',
      ],
      CONTROLLED,
    ),
    file: 'queue/consume-queue.ts',
    find: '    this.resetToEmpty();\n',
    replace: '    this.resetToEmpty();\n    this.nextOffset = 1;\n',
    caughtBy: /queue offsets are unique/,
  },
  {
    name: 'a record at offset 0 does not reset its queue',
    runConfig: script(
      [
        'put',
        'put',
        'put',
        'acknowledge',
        'confirm',
        'delete topic',
        'put',
        'acknowledge',
        'power loss',
        'put',
        'acknowledge',
      ],
      CONTROLLED,
    ),
    file: 'replica-log.ts',
    find: 'return isNew ? queueOffset + count : ',
    replace: 'return ',
    caughtBy: /queue/,
  },
  {
    name: 'after a power loss queues count as written, as after a kill',
    // About one power loss in ten keeps the mark and the units of A, but drops the earlier units of B.
    runConfig: script(
      ['put to B', 'put to A', 'acknowledge', 'write queues', 'power loss'],
      NO_MANIFEST,
      RARE_QUEUE_SYNCS,
      { steps: 300 },
    ),
    file: 'store/written-mark.ts',
    find: 'line === this.line(Number(digits))',
    replace: 'true',
    also: skipMarkVerification,
    caughtBy: /queue|offset|log is intact|index is complete/,
  },
  {
    name: 'queues count as written before they are',
    // One of the kills comes after the units of A are written, and before the earlier ones of B are.
    runConfig: script(['put to B', 'put to A', 'acknowledge', 'kill soon', 'write queues', 'kill'], NO_MANIFEST),
    file: 'store/housekeeping.ts',
    find: '    this.round ??=',
    replace: '    this.advanceWrittenMark(dispatcher.position);\n    this.round ??=',
    also: skipMarkVerification,
    caughtBy: /queue|offset/,
  },
  {
    name: 'after a truncation queues count as written beyond it',
    runConfig: script(['put', 'write queues', 'kill soon', 'truncate', 'put', 'acknowledge', 'kill'], SIX_QUEUES),
    file: 'store/store-services.ts',
    find: '      this.directoryLock.setWrittenMark(-1);',
    replace: '',
    also: skipMarkVerification,
    caughtBy: /queue|offset|log/,
  },
  {
    name: 'rebuilt queues still count as written',
    // Without A the mark fails its verification, so both queues are rebuilt. One of the kills comes after A is written
    // and before B is. The mark then passes, because the verification begins at the first record of A.
    runConfig: script(['delete topic', 'kill during the next start', 'kill'], NO_MANIFEST, {
      setUp: ['put to B', 'put to A', 'wait'],
    }),
    file: 'recovery/recover.ts',
    find: '    deps.invalidateMark();',
    replace: '',
    caughtBy: /queue|offset|index is complete/,
  },
  {
    name: 'what the killed process wrote to queues counts as synced',
    // The next process writes only to A, until the checkpoint has passed the records of B.
    runConfig: script(
      ['put to B', 'write queues', 'kill', 'wait', 'put to A', 'put to A', 'wait', 'put to A', 'wait', 'power loss'],
      NO_MANIFEST,
    ),
    file: 'recovery/recover.ts',
    find: '  queues.markUnsynced(from);',
    replace: '',
    caughtBy: /queue|offset/,
  },
  {
    name: 'what the killed process wrote to the log counts as synced',
    runConfig: script(['put', 'tick', 'kill', 'power loss'], ASYNC_FLUSH),
    file: 'recovery/recover.ts',
    find: "  if (way !== 'stopped') for (const start of log.series.starts)",
    replace: "  if (way === 'lost') for (const start of log.series.starts)",
    caughtBy: /acknowledged messages survive|consumed messages survive|log is intact|log is corrupt/,
  },
  {
    name: 'units read ahead stay after a truncation of their queue',
    // The units that the first check has read point at records of B in the second.
    runConfig: script([
      'put to A',
      'put to A',
      'put to A',
      'wait',
      'check',
      'truncate half',
      'put to B',
      'put to A',
      'wait',
      'check',
    ]),
    file: 'read/unit-windows.ts',
    find: 'window.removals === series.removals && ',
    replace: '',
    caughtBy: /queue is contiguous|a consumer gets what was put/,
  },
  {
    name: 'parts of the log stay in memory after a truncation',
    runConfig: script([
      'put',
      'put',
      'put',
      'put',
      'wait',
      'check',
      'truncate',
      'put',
      'put',
      'put',
      'put',
      'wait',
      'check',
    ]),
    file: 'read/record-reader.ts',
    find: '    this.span.clear();\n',
    replace: '',
    caughtBy: /log is intact|queue is contiguous|a consumer gets what was put/,
  },
  ...lmqBugs.map((bug) => ({ caughtBy: /LMQ|lmqindex/, ...bug })),
];

/** Verification could otherwise mask a written mark that is too high. */
it('the written mark is correct without verification', async () => {
  const store = mutatedStore(skipMarkVerification);
  for (let seed = 1; seed <= Math.min(10 * DEPTH, 100); seed++) {
    expect((await simulate(seed, store)).why).toBe('');
  }
});

const SEEDS = Array.from({ length: DEPTH }, (_, index) => index + 1);

describe.each(bugs)('$name', ({ caughtBy, runConfig, also, ...mutant }) => {
  it.each(SEEDS)('is caught (seed %i)', async (seed) => {
    const store = mutatedStore(mutant, ...(also === undefined ? [] : [also]));
    const { why, counts } = await simulate(seed, store, runConfig);
    expect(why).toMatch(caughtBy);
    expect((await simulate(seed, undefined, { ...runConfig, steps: counts['repetitions'] })).why).toBe('');
  });
});
