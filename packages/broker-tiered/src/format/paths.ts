/**
 * The objects of a replica group, below `<cluster>/<broker name>/`:
 *
 *     <history>/segments/<log offset>-<epoch>-<nonce>/<chunk number>
 *     <history>/segments/<log offset>-<epoch>-<nonce>/index-<nonce>
 *     <history>/snapshots/<epoch>-<sequence number>-<log end>
 *
 * No two writers ever use the same name, so a deposed master cannot overwrite anything.
 */

import type { Host } from '@batonmq/host';

const padded = (value: number, digits: number): string => String(value).padStart(digits, '0');
const numbersIn = (name: string): number[] => name.split('-').map(Number);

export const nonce = ({ random }: Pick<Host, 'random'>): string => random.bytes(6).toString('hex');

/** Names the uploads of one commit log. A group that starts again with empty or restored disks gets a new one. */
export const newHistory = (host: Pick<Host, 'clock' | 'random'>): string =>
  `${new Date(host.clock.wallMs()).toISOString().slice(0, 10)}-${nonce(host)}`;

export const segmentsFolder = (history: string): string => `${history}/segments/`;

export const segmentFolder = (history: string, start: number, epoch: number, unique: string): string =>
  `${segmentsFolder(history)}${padded(start, 20)}-${epoch}-${unique}/`;

/** Both numbers are NaN for a foreign name. */
export function parseSegmentName(name: string): { start: number; epoch: number } {
  const [start = NaN, epoch = NaN] = /^\d{20}-\d+-[0-9a-f]+\/$/.test(name) ? numbersIn(name) : [];
  return { start, epoch };
}

export const snapshotsFolder = (history: string): string => `${history}/snapshots/`;

/** Later snapshots sort after earlier ones. */
export const snapshotName = (epoch: number, sequence: number, logEnd: number): string =>
  `${padded(epoch, 10)}-${padded(sequence, 10)}-${padded(logEnd, 20)}`;

export interface SnapshotName {
  readonly name: string;
  readonly epoch: number;
  /** The end of the commit log when the snapshot was taken. */
  readonly logEnd: number;
}

/** Leaves out foreign names. */
export const parseSnapshotNames = (names: readonly string[]): SnapshotName[] =>
  names.flatMap((name) => {
    const [epoch = 0, , logEnd = 0] = numbersIn(name);
    return /^\d{10}-\d{10}-\d{20}$/.test(name) ? [{ name, epoch, logEnd }] : [];
  });
