import { KEPT_FILES_KEY, type KeptFilesState } from '@batonmq/protocol';
import { brokerReleaseOf } from '../release';

type Status = ReadonlyMap<string, string>;

/** The first stored format with kept files (docs/decisions/0042-format-version.md). */
const KEPT_FORMAT = 4;

/** From a broker's runtime info; undefined for RocketMQ and for earlier releases. */
export const keptStateIn = (status: Status | undefined): KeptFilesState | undefined =>
  status?.get(KEPT_FILES_KEY) as KeptFilesState | undefined;

/** Whether a broker may have messages that its commit log no longer has. */
export const usesKeptFiles = (status: Status | undefined): boolean =>
  keptStateIn(status) === 'complete' || keptStateIn(status) === 'incomplete';

export const hasTieredStorage = (status: Status | undefined): boolean => status?.has('tieredBehindMs') === true;

/** Why a replica keeps its group from keeping files, as a predicate of its address; undefined if it does not. */
export function obstacleToKeeping(status: Status): string | undefined {
  const release = brokerReleaseOf(status);
  if (release === undefined) return 'runs RocketMQ';
  if (release.formatVersion < KEPT_FORMAT || keptStateIn(status) === undefined) {
    return `runs BatonMQ ${release.version} (format version ${release.formatVersion}), which has no kept files`;
  }
  return hasTieredStorage(status) ? 'has tiered storage, whose bucket is its only archive' : undefined;
}
