import type { Scope } from '@batonmq/host';
import type { BrokerCore } from '../core';
import { objectsOf, readKeptFile, type KeptFile } from './kept-file';

/** A start has other work to do, and a short-lived process should not read everything. */
const FIRST_SCRUB_MS = 60_000;

/**
 * Reads all kept files at the pace of the log's scrub, until the scope ends. They can lie unread for months, and damage
 * must be found while another replica still has a copy.
 */
export async function scrubKeptFiles(core: BrokerCore, scope: Scope): Promise<void> {
  const { host, config, kept } = core;
  await scope.sleep(Math.min(FIRST_SCRUB_MS, config.scrubInterval));
  for (;;) {
    const beganMs = host.clock.monotonicMs();
    for (const file of config.scrubBytesPerSecond > 0 ? kept.files.catalog.segments : []) {
      await scrub(core, scope, file);
    }
    await scope.sleep(Math.max(1, beganMs + config.scrubInterval - host.clock.monotonicMs()));
  }
}

async function scrub({ host, config, kept: { files } }: BrokerCore, scope: Scope, file: KeptFile): Promise<void> {
  // A failed read notes the damage.
  for (const object of objectsOf(file)) {
    if (!files.catalog.has(file) || files.damaged.has(file)) return;
    const bytes = await files.getFrames(file.folder + object).catch(() => undefined);
    await scope.sleep((1000 * (bytes?.length ?? 0)) / Math.max(1, config.scrubBytesPerSecond));
  }
  await readKeptFile(host, files.directory, file.name).catch(() => files.noteDamage(file, 'has lost its summary'));
}
