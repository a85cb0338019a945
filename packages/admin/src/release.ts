/** The software that a BatonMQ server runs. RocketMQ's servers report none. */
export interface Release {
  /** Such as `0.1.0`. */
  readonly version: string;
  /** The highest stored format that it can read (docs/decisions/0042-format-version.md). */
  readonly formatVersion: number;
}

interface ReleaseFields {
  readonly batonmqRelease?: string | undefined;
  readonly batonmqFormatVersion?: number | string | undefined;
}

/** Reads the two fields that each kind of server adds to its status response. */
export const releaseOf = ({ batonmqRelease, batonmqFormatVersion }: ReleaseFields = {}): Release | undefined =>
  batonmqRelease === undefined ? undefined : { version: batonmqRelease, formatVersion: Number(batonmqFormatVersion) };

/** @param status a broker's runtime info */
export const brokerReleaseOf = (status: ReadonlyMap<string, string>): Release | undefined =>
  releaseOf({ batonmqRelease: status.get('batonmqRelease'), batonmqFormatVersion: status.get('batonmqFormatVersion') });
