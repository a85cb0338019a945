import type { Mutant } from './mutant';
import type { RunConfig } from './run-config';
import { CONTROLLED, LMQS, script } from './scripts';

/** Bugs in the LMQ index. */
export const lmqBugs: readonly (Mutant & { readonly name: string; readonly runConfig: Partial<RunConfig> })[] = [
  {
    name: 'the LMQ index is not truncated with the log',
    runConfig: script(['put', 'acknowledge', 'check', 'truncate', 'put', 'acknowledge', 'check'], LMQS),
    file: 'lmq/lmq-index.ts',
    find: 'if (this.isLoaded) this.rewindTo(phy);',
    replace: '',
  },
  {
    name: 'the LMQ index is not synced with the queues',
    runConfig: script(['put', 'put', 'put', 'expire', 'power loss'], LMQS, { options: { fileReservedTime: 0.001 } }),
    file: 'queue/queue-table.ts',
    find: '    await this.lmq.sync();\n',
    replace: '',
  },
  {
    name: 'recovery keeps LMQ units of lost records',
    runConfig: script(['put', 'wait', 'truncate', 'write queues', 'put', 'acknowledge', 'kill'], LMQS),
    file: 'lmq/lmq-index.ts',
    find: 'table.journal.logEnd = Math.min(table.journal.logEnd, phy);',
    replace: '',
  },
  {
    name: 'LMQ offsets ignore undispatched records',
    runConfig: script(['change role', 'put', 'put', 'change role', 'put', 'acknowledge'], CONTROLLED, LMQS),
    file: 'replica-log.ts',
    find: 'queues.lmq.assign(name, offset + 1, header.physicalOffset + header.size)',
    replace: 'undefined',
  },
  {
    name: 'an LMQ snapshot counts before it is complete',
    runConfig: script(['put', 'wait', 'kill'], LMQS),
    file: 'lmq/lmq-table.ts',
    find: 'if (snapshot.nextId < heads.idLimit) return true;',
    replace: '',
  },
  {
    name: 'files of the LMQ journal are deleted before their records expire',
    runConfig: script(['put', 'put', 'wait', 'check'], LMQS),
    file: 'lmq/lmq-journal.ts',
    find: '?? Infinity) > logStart',
    replace: '?? Infinity) < 0',
  },
  {
    name: 'a deleted LMQ gets its undispatched records',
    runConfig: script(['put', 'acknowledge', 'delete LMQ', 'confirm', 'check'], CONTROLLED, LMQS),
    file: 'lmq/lmq-index.ts',
    find: "if (this.deletions.covers(name, record.physicalOffset)) return 'present';",
    replace: '',
  },
  {
    name: 'a lost LMQ index is not rebuilt',
    runConfig: script(['put', 'wait', 'kill and lose LMQs'], LMQS),
    file: 'lmq/recover-lmqs.ts',
    find: 'Math.min(marker.offset, lmq.firstSkipped)',
    replace: 'lmq.firstSkipped',
  },
  {
    name: 'imported LMQ files are trusted after a crash',
    // Recovery removes the units of the last log file from the exported files, before they are imported.
    runConfig: script(['put to A', 'acknowledge', 'export LMQs and crash'], LMQS),
    file: 'lmq/recover-lmqs.ts',
    find: 'Math.min(filesCompleteTo, dispatcher.position)',
    replace: 'dispatcher.position',
  },
];
