// The commit log files of a running broker, which BatonMQ and RocketMQ name after their first offset.
import { existsSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { basename, join } from 'node:path';
import { mustRun } from '../../../../e2e/dist/run-command.js';

const MB = 1 << 20;

function filesOf(store) {
  const directory = join(store, 'commitlog');
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => /^\d+$/.test(name)) : [];
  return names.sort().map((name) => join(directory, name));
}

/** Backdates all but the last two files; RocketMQ's last one is empty. @returns whether there were any */
export function expireFiles(store) {
  const expired = new Date(Date.now() - 2 * 3_600_000);
  const old = filesOf(store).slice(0, -2);
  for (const path of old) if (existsSync(path)) utimesSync(path, expired, expired);
  return old.length > 0;
}

/**
 * Removes the whole megabytes between two log offsets from the page cache, by rewriting them with O_DIRECT. Unlike
 * fadvise and drop_caches, that also evicts the pages that RocketMQ has mapped.
 */
export async function evict(store, from, to) {
  for (const path of filesOf(store)) {
    const start = Number(basename(path));
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    const first = Math.ceil(Math.max(0, from - start) / MB);
    const count = Math.floor(Math.min(size, to - start) / MB) - first;
    if (count <= 0) continue;
    const range = [`bs=${MB}`, `skip=${first}`, `seek=${first}`, `count=${count}`];
    const args = [`if=${path}`, `of=${path}`, 'iflag=direct', 'oflag=direct', 'conv=notrunc', ...range];
    await mustRun('dd', args, { limitMs: 60_000 });
  }
}
