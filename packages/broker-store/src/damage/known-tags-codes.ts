/** Each code costs two reads from the disk, once. A topic may give each message a tag of its own. */
const MAX_CONFIRMED_CODES = 32;

/**
 * Decides whether a filter may skip a unit of one topic without reading its record (docs/decisions/0034-damage.md).
 *
 * Units have no checksum, so a damaged tags code could hide a message from a filter. Reading each skipped record would
 * make a filter as slow as a consumer of the whole topic. But most topics have few tags, and damage rarely turns one of
 * their codes into another. So a code is trusted once a record of the topic has confirmed it. In a topic with too many
 * tags for that, every hash code is trusted, as in RocketMQ. `TagsScrub` finds the damage that this rule misses.
 */
export class KnownTagsCodes {
  private codes: Set<number> | undefined;

  trusts(tagsCode: number): boolean {
    const { codes } = this;
    if (codes === undefined) return false;
    const isHashCode = (tagsCode | 0) === tagsCode;
    return codes.has(tagsCode) || (isHashCode && codes.size >= MAX_CONFIRMED_CODES);
  }

  /** Call with the tags code of a valid record. */
  confirm(tagsCode: number): void {
    this.codes ??= new Set();
    if (this.codes.size < MAX_CONFIRMED_CODES) this.codes.add(tagsCode);
  }
}
