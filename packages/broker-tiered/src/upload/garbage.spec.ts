import type { Segment } from '@batonmq/broker-store/internals';
import { parseSnapshotNames, segmentFolder, snapshotName } from '../format/paths';
import { expiredSegments } from './expiry';
import { obsoleteSnapshots, orphanedSegments } from './garbage';

const FILE = 1000;
const segment = (start: number, end: number, lastMs = 0): Segment => ({
  number: 1,
  start,
  end,
  folder: segmentFolder('own', start, 2, 'aa'),
  chunks: 1,
  index: 'index',
  header: [0, 0],
  firstMs: 0,
  lastMs,
});
const view = {
  state: { history: 'own', epoch: 3, inherited: [{ history: 'former', end: 2000 }], expiredBelow: 1000 },
  segments: [segment(1000, 2000), segment(2000, 3000)],
};

it.each([
  ['a listed upload', 'own', 1000, 2, 'aa', false],
  ['an abandoned upload of a covered range', 'own', 1000, 2, 'bb', true],
  ['an expired upload', 'own', 0, 1, 'aa', true],
  ['an upload that may yet be committed', 'own', 3000, 3, 'aa', false],
  ["a later master's upload of a covered range", 'own', 2000, 4, 'aa', false],
  ['an expired upload of an inherited history', 'former', 0, 9, 'aa', true],
  ['an upload of an inherited history that may still be in use', 'former', 2000, 1, 'bb', false],
])('%s', (_, history, start, epoch, nonce, isOrphan) => {
  const folder = segmentFolder(history, start, epoch, nonce);
  const listed = view.segments.map((one) => one.folder).filter(() => history === 'own');
  const names = [...[folder, ...listed].map((one) => one.slice(`${history}/segments/`.length)), 'notes.txt'];
  expect(orphanedSegments(view, history, names)).toEqual(isOrphan ? [folder] : []);
});

it.each([
  ['its first rows', [segment(3000, 4000)], 1000],
  ['a row in the middle', [segment(1000, 2000), segment(3000, 4000)], 1000],
  ['the right name of a folder', [segment(1000, 2000), { ...segment(2000, 4000), folder: 'own/segments/x/' }], 1000],
  ['the right end of the expiry', [1000, 2000, 3000].map((start) => segment(start, start + FILE)), 9000],
])('deletes nothing because a catalog has lost %s', (_, segments, expiredBelow) => {
  const names = [1000, 2000, 3000].map((start) => segment(start, start + FILE).folder.slice('own/segments/'.length));
  expect(orphanedSegments({ state: { ...view.state, expiredBelow }, segments }, 'own', names)).toEqual([]);
});

it('leaves what the original group has uploaded since a rehearsal was restored from it', () => {
  const folders = [1000, 2000, 3000].map((start) => segmentFolder('former', start, 1, 'aa'));
  const names = folders.map((folder) => folder.slice('former/segments/'.length));
  expect(
    orphanedSegments(
      { state: { ...view.state, expiredBelow: 5000 }, segments: [segment(5000, 6000)] },
      'former',
      names,
    ),
  ).toEqual([folders[0]]);
});

it('keeps the snapshots that a restore needs now or after further uploads', () => {
  const names = [2100, 2900, 3100, 3900, 4200, 4300].map((logEnd, at) => snapshotName(3, at, logEnd));
  const all = parseSnapshotNames([...names, snapshotName(4, 0, 2950), 'notes.txt']);
  expect(obsoleteSnapshots(view, all, FILE).map(({ logEnd }) => logEnd)).toEqual([2100, 3100, 4200]);
});

it.each([
  ['nothing that is recent', 5, Infinity, []],
  ['whole files only', 25, Infinity, [0]],
  ['nothing that is still local', 99, 1000, [0]],
  ['all but the newest file', 99, Infinity, [0, 1000, 1500]],
])('expiry takes %s', (_, storedBeforeMs, localStart, starts) => {
  const segments = [segment(0, 1000, 10), segment(1000, 1500, 20), segment(1500, 2000, 30), segment(2000, 3000, 40)];
  expect(expiredSegments(segments, { storedBeforeMs, localStart, fileSize: FILE }).map(({ start }) => start)).toEqual(
    starts,
  );
});
