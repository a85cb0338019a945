import type { Files } from '@batonmq/host';
import { FORMAT_VERSION, RELEASE } from '@batonmq/host/internals';
import { StoreError } from '../errors';

/** The number is in the name of an empty file, where a bad sector cannot make it unreadable. */
const FILE_PREFIX = 'batonmq-format-';
const FILE_NAME = new RegExp(`^${FILE_PREFIX}(\\d+)$`);
/** The format of the files that every start writes. */
const BASE_FORMAT = 1;

/**
 * The highest format that has been written to a store or its log (docs/decisions/0042-format-version.md).
 * Invariant: the number is durable before any data of that format is written. It never decreases.
 */
export class StoreFormat {
  /** 0 until `load`. */
  written = 0;
  /** The highest format that this process can read. */
  readonly known: number = FORMAT_VERSION;

  constructor(
    private readonly files: Files,
    private readonly root: string,
  ) {}

  /** Reads the number, and gives one to a store that has none. @throws StoreError FORMAT_UNKNOWN; HostError */
  load(): void {
    this.written = requireKnownFormat(this.files, this.root, this.known);
    this.raiseTo(BASE_FORMAT);
  }

  /** Call before writing data of a format. It waits for the disk only the first time. @throws HostError */
  raiseTo(format: number): void {
    if (format <= this.written) return;
    this.files.replace(`${this.root}/${FILE_PREFIX}${format}`, '');
    this.written = format;
  }

  /**
   * Call before copying data from another replica.
   * @param source names that data in the error
   * @throws StoreError FORMAT_UNKNOWN; HostError
   */
  accept(format: number, source: string): void {
    if (format > this.known) throw unknownFormat(source, format, this.known, 'upgrade this broker');
    this.raiseTo(format);
  }
}

/**
 * Changes nothing. Call it before taking the store's lock, which creates files.
 * @returns the store's format; 0 if it is new or RocketMQ's
 * @throws StoreError FORMAT_UNKNOWN if a later release has written a format above `known`; HostError
 */
export function requireKnownFormat(files: Files, root: string, known: number = FORMAT_VERSION): number {
  const format = files.list(root).reduce((highest, name) => Math.max(highest, formatOfName(name)), 0);
  if (format <= known) return format;
  throw unknownFormat(`the store ${root}`, format, known, 'use the release that wrote it, or a later one');
}

const formatOfName = (name: string): number => Number(FILE_NAME.exec(name)?.[1] ?? 0);

function unknownFormat(source: string, format: number, known: number, hint: string): StoreError {
  const text = `${source} has format ${format}, but BatonMQ ${RELEASE} reads only formats up to ${known}`;
  return new StoreError('FORMAT_UNKNOWN', text, { hint });
}
