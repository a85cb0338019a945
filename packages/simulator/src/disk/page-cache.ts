import { PAGE_BYTES, type Content } from './content';

/** The time that a read takes if one of its pages is not cached, as on a cloud disk. */
export const UNCACHED_READ_MS = 1;

interface Page {
  readonly index: number;
  /** The cached pages of its file, by index. */
  readonly siblings: Map<number, Page>;
}

/**
 * Tracks which pages of a disk are in memory, and evicts the least recently used. It decides only how long a read
 * takes, and never what the read returns. Unlike a kernel, it does not read ahead.
 */
export class PageCache {
  /** Called within each synchronous read that has to wait for the disk, and each write to part of an uncached page. */
  onBlockingRead: ((path: string) => void) | undefined;
  /** The virtual time at which the last such read returns. @internal */
  blockedUntilMs = 0;
  /** How long such reads have waited since the machine's clock was last read. @internal */
  unobservedWaitMs = 0;
  /** Least recently used first. */
  private readonly pages = new Set<Page>();
  private byFile = new WeakMap<Content, Map<number, Page>>();

  constructor(private readonly capacityBytes: number) {}

  /** Empties the cache, as a reboot or another program does. */
  evictAll(): void {
    this.pages.clear();
    this.byFile = new WeakMap();
  }

  /** Whether a range can be read without the disk. The holes of a sparse file can. @internal */
  has(content: Content, position: number, bytes: number): boolean {
    const cached = this.byFile.get(content);
    return content.storedPages(position, bytes).every((index) => cached?.has(index));
  }

  /** Call after each read and write. @internal */
  add(content: Content, position: number, bytes: number): void {
    const siblings = this.byFile.get(content) ?? new Map<number, Page>();
    this.byFile.set(content, siblings);
    for (const index of content.storedPages(position, bytes)) {
      const page = siblings.get(index) ?? { index, siblings };
      siblings.set(index, page);
      this.pages.delete(page);
      this.pages.add(page);
    }
    for (const page of this.pages) {
      if (this.pages.size * PAGE_BYTES <= this.capacityBytes) return;
      this.pages.delete(page);
      page.siblings.delete(page.index);
    }
  }
}
