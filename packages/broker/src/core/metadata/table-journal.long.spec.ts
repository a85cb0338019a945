import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { TableJournal } from './table-journal';

it('reads a segment with more entries than a call can have arguments', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'batonmq-journal-'));
  const host = nodeHost(silentLog);
  const journal = new TableJournal(host, directory);
  try {
    journal.begin({ whole: true });
    for (let offset = 1; offset <= 200_000; offset++) journal.append({ changes: { offsets: { offset } } });
    expect(new TableJournal(host, directory).read().get('offsets')?.changes).toEqual({ offset: 200_000 });
  } finally {
    await journal.end();
    rmSync(directory, { recursive: true });
  }
});
