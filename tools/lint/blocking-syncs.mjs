// A lint rule against waiting for a sync on the event loop: docs/decisions/0037-no-sync-on-the-event-loop.md.

/** The functions that may block, by occasion and by file below `packages/`. */
const ALLOWED = {
  'before the process serves, or in an offline command': {
    'broker-ha/src/controller/identity-file.ts': ['replace'],
    'broker-store/src/file-series.ts': ['syncEmptied', 'repair'],
    'broker-store/src/inherited/inheritance.ts': ['load'],
    'broker-store/src/index-file/index-service.ts': ['rebuildAtStart'],
    'broker-store/src/lmq/lmq-journal.ts': ['remove'],
    'broker-store/src/lmq/lmq-marker.ts': ['remove'],
    'broker-store/src/lmq/recover-lmqs.ts': ['catchUp'],
    'broker-store/src/log/provisional-files.ts': ['adoptProvisionalFiles'],
    'broker-store/src/queue/queue-table.ts': ['deleteQueue'],
    'broker-store/src/store/directory-lock.ts': ['markOurs', 'writeAbort'],
    'broker-tiered/src/snapshot/restore.ts': ['restore'],
    'broker/src/capabilities/compaction/files/compacted-segment.ts': ['load'],
    'broker/src/core/metadata/offline-checkpoint.ts': ['checkpointOffline'],
    'broker/src/core/metadata/sealed-file.ts': ['verify', 'restore', 'unseal', 'acceptEdits'],
    'broker/src/core/metadata/table-journal.ts': ['read', 'readCopy'],
    'broker/src/core/offsets/lost-offsets.ts': ['detect'],
    'raft/src/storage/level.ts': ['keepLogs'],
  },
  'in a role change': {
    'broker-ha/src/epochs/epoch-file.ts': ['write'],
    'broker-ha/src/role/declined-election.ts': ['save', 'clear'],
    'broker/src/core/metadata/metadata-key.ts': ['write', 'remove'],
  },
  'in a role change that truncates the log': {
    'broker-store/src/file-series.ts': ['truncate', 'moveLastTo'],
    'broker-store/src/lmq/lmq-marker.ts': ['lowerTo'],
    'broker-store/src/move-file.ts': ['moveFile', 'copySparse'],
    'broker-store/src/recovery/tail-backup.ts': ['backUpTail', 'moveSegments'],
    'broker/src/capabilities/compaction/compaction-checkpoint.ts': ['batch'],
    'broker/src/capabilities/compaction/files/compacted-queue.ts': ['truncateTo'],
    'broker/src/capabilities/timer/timer-java.ts': ['forgetLinks'],
    'broker/src/state/snapshots.ts': ['discard'],
  },
  'once per format in the life of a store': {
    'broker-store/src/store/store-format.ts': ['raiseTo'],
  },
  'to forward the calls of `Files`': {
    'broker-store/src/wrapped-files.ts': ['wrapFiles'],
    'broker-store/src/queue/topic-directories.ts': ['constructor'],
  },
};

/** A function with such a name may block, and the rule applies to its callers instead. */
const BLOCKING = /^(datasyncSync|syncDir|f(data)?syncSync|\w+Blocking)$/;

export const noBlockingSync = {
  create(context) {
    const { sourceCode } = context;
    const file = context.filename.replaceAll('\\', '/').split('/packages/').at(-1);
    const allowed = Object.values(ALLOWED).flatMap((files) => files[file] ?? []);
    // oxlint gives our rules no types, so a `Files` is recognized by its name.
    const isFilesReplace = (callee) =>
      callee.property?.name === 'replace' && /files!?$/i.test(sourceCode.getText(callee.object));
    return {
      CallExpression(node) {
        const { callee } = node;
        if (!BLOCKING.test((callee.property ?? callee).name ?? '') && !isFilesReplace(callee)) return;
        const owner = sourceCode
          .getAncestors(node)
          .findLast(({ type }) => type === 'MethodDefinition' || type === 'FunctionDeclaration');
        const name = (owner?.key ?? owner?.id)?.name ?? '';
        if (BLOCKING.test(name) || allowed.includes(name)) return;
        context.report({
          node,
          message:
            'This waits for the disk on the event loop. Use datasync, syncDirs, replaceFile or a SyncQueue; see tools/lint/blocking-syncs.mjs.',
        });
      },
    };
  },
};
