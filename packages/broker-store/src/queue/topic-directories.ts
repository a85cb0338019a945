import type { Files, Host } from '@batonmq/host';
import { isForbidden, keyOf, substituteFor, topicIn, type NameRules } from './directory-names';

/** The directories of a store that have one subdirectory per topic. */
export const queueDirectories = (root: string): string[] =>
  ['consumequeue', 'batchconsumequeue', 'consumequeue_ext'].map((name) => `${root}/${name}`);

/**
 * Keeps the files of topics apart on file systems that cannot use every topic name as a directory name.
 *
 * RocketMQ's layout names directories after topics, but Windows cannot store `a|b`, and macOS and Windows take `Orders`
 * for `orders`. A master rejects such a topic (`problemOf`). A slave cannot reject what a master on Linux has accepted,
 * so it stores the topic in a substitute directory. The directory's name is the only record of that: there is no table
 * that a crash could leave out of date.
 */
export class TopicDirectories {
  /** The host's files, in which `<parent>/<topic>` always means the directory of exactly that topic. */
  readonly files: Files;
  private knownRules: NameRules | undefined;
  /** By parent; read on first use. */
  private readonly listings = new Map<string, Listing>();

  /** @param parents directories that have one subdirectory per topic, on the file system of the store's `root` */
  constructor(
    private readonly host: Pick<Host, 'files' | 'log'>,
    private readonly root: string,
    private readonly parents: readonly string[],
  ) {
    const { files } = host;
    const real = (path: string): string => this.locate(path)?.path ?? path;
    this.files = {
      hasWindowsNames: files.hasWindowsNames,
      open: (path, mode) => files.open(real(path), mode),
      stat: (path) => files.stat(real(path)),
      list: (path) =>
        parents.includes(path) && this.isRestricted ? files.list(path).map(topicIn).sort() : files.list(real(path)),
      makeDirs: (path) => this.change(path, (to) => files.makeDirs(to)),
      checkWritable: (path) => files.checkWritable?.(real(path)),
      remove: (path) => files.remove(real(path)),
      removeTree: (path) => this.change(path, (from) => files.removeTree(from)),
      rename: (path, to) => this.change(path, (from) => files.rename(from, real(to))),
      syncDir: (path) => files.syncDir(real(path)),
      syncDirs: (paths) => files.syncDirs(Array.from(paths, real)),
      readAll: (path) => files.readAll(real(path)),
      replace: (path, content, options) => files.replace(real(path), content, options),
      stage: (path, content, options) => files.stage(real(path), content, options),
      lock: (path, loadLevelDb) => files.lock(path, loadLevelDb),
      setModified: (path, modifiedMs) => files.setModified(real(path), modifiedMs),
      diskUsage: (path) => files.diskUsage(real(path)),
    };
  }

  /** The topics in substitute directories, where a Java broker or an operator's script would not find them. */
  get substituted(): string[] {
    return [...new Set([...this.listings.values()].flatMap((listing) => [...listing.substitutes.keys()]))];
  }

  /**
   * Why one of the new topics could not have a directory of its own name; undefined if all can.
   * @param existing called only if the file system ignores case
   */
  problemOf(added: readonly string[], existing: () => Iterable<string>): string | undefined {
    const { rules } = this;
    const forbidden = added.find((topic) => isForbidden(topic, rules));
    if (forbidden !== undefined) {
      return `the topic "${forbidden}" is not a valid file name on Windows, where this broker runs`;
    }
    if (!rules.ignoresCase || added.length === 0) return undefined;
    const byKey = new Map(added.map((topic) => [keyOf(topic, rules), topic]));
    for (const other of [...added, ...existing()]) {
      const topic = byKey.get(keyOf(other, rules)) ?? other;
      if (topic !== other) {
        return `the topics "${topic}" and "${other}" differ only in case, which this broker's file system ignores`;
      }
    }
    return undefined;
  }

  /** Every opened store has a file `lock`, so finding out needs no write, which a full disk could refuse. */
  private get rules(): NameRules {
    if (this.knownRules !== undefined) return this.knownRules;
    const { files } = this.host;
    const exists = (name: string): boolean => files.stat(`${this.root}/${name}`) !== undefined;
    const rules = { ignoresCase: exists('Lock'), hasWindowsNames: files.hasWindowsNames === true };
    if (exists('lock')) this.knownRules = rules;
    return rules;
  }

  private get isRestricted(): boolean {
    const { ignoresCase, hasWindowsNames } = this.rules;
    return ignoresCase || hasWindowsNames;
  }

  /** Resolves a path in a topic's directory. Returns undefined if the path needs no translation. */
  private locate(path: string): { path: string; parent: string; listing: Listing; name: string } | undefined {
    const parent = this.parents.find((one) => path[one.length] === '/' && path.startsWith(one));
    if (parent === undefined || !this.isRestricted) return undefined;
    const [topic = '', ...rest] = path.slice(parent.length + 1).split('/');
    let listing = this.listings.get(parent);
    if (listing === undefined) {
      listing = new Listing(this.rules);
      for (const name of this.host.files.list(parent)) this.add(listing, parent, name);
      this.listings.set(parent, listing);
    }
    const name = listing.nameFor(topic);
    return { path: [parent, name, ...rest].join('/'), parent, listing, name };
  }

  /** Runs an operation that may create or remove a topic's directory, even if it fails halfway. */
  private change(path: string, operation: (realPath: string) => void): void {
    const found = this.locate(path);
    if (found === undefined) return operation(path);
    const { parent, listing, name } = found;
    try {
      operation(found.path);
    } finally {
      if (this.host.files.stat(`${parent}/${name}`) === undefined) listing.remove(name);
      else this.add(listing, parent, name);
    }
  }

  private add(listing: Listing, parent: string, name: string): void {
    const topic = topicIn(name);
    if (topic !== name && !listing.substitutes.has(topic)) {
      this.host.log.warn(
        { topic, path: `${parent}/${name}` },
        'the file system cannot store this topic under its name; this replica counts as damaged until the topic is deleted',
      );
    }
    listing.add(name);
  }
}

/** The subdirectories of one parent. */
class Listing {
  /** Directory names by topic. */
  readonly substitutes = new Map<string, string>();
  private readonly byKey = new Map<string, string>();

  constructor(private readonly rules: NameRules) {}

  /** The topic's directory, or else a name that no other topic uses. */
  nameFor(topic: string): string {
    const { rules, byKey } = this;
    const known = this.substitutes.get(topic);
    if (known !== undefined) return known;
    const isFree = (byKey.get(keyOf(topic, rules)) ?? topic) === topic;
    if (isFree && !isForbidden(topic, rules) && topicIn(topic) === topic) return topic;
    let number = 1;
    while (byKey.has(keyOf(substituteFor(topic, number), rules))) number++;
    return substituteFor(topic, number);
  }

  add(name: string): void {
    this.byKey.set(keyOf(name, this.rules), name);
    if (topicIn(name) !== name) this.substitutes.set(topicIn(name), name);
  }

  remove(name: string): void {
    this.byKey.delete(keyOf(name, this.rules));
    this.substitutes.delete(topicIn(name));
  }
}
