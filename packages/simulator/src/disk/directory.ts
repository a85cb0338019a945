import type { Prng } from '../prng';
import { Content, randomKeepRate } from './content';

/** The inode of a regular file. */
export class FileNode {
  readonly content = new Content();
  /** Completion time of the latest sync. Syncs of one file complete in order. */
  syncedAtMs = 0;
  /** The start of a page that cannot be read, or written in part; -1 if there is none. */
  badPage = -1;
  constructor(public modifiedMs: number) {}
}

export class DirectoryNode {
  /** The entries visible to processes; `durable` contains those on disk. */
  entries = new Map<string, Node>();
  readonly durable = new Map<string, Node>();
  constructor(readonly modifiedMs: number) {}
}

export type Node = FileNode | DirectoryNode;

interface Change {
  readonly directory: DirectoryNode;
  readonly name: string;
  /** undefined removes the entry. */
  readonly node: Node | undefined;
}

/** The directory tree of a disk, and the operations not yet made durable by syncDir. */
export class Tree {
  readonly root = new DirectoryNode(0);
  /** Each operation is atomic: a rename never leaves both names, or none. */
  private pending: Change[][] = [];

  find(path: string): Node | undefined {
    let node: Node = this.root;
    for (const name of split(path)) {
      const next: Node | undefined = node instanceof DirectoryNode ? node.entries.get(name) : undefined;
      if (next === undefined) return undefined;
      node = next;
    }
    return node;
  }

  /** Resolves `path` to its parent directory and base name; undefined if the parent does not exist. */
  locate(path: string): { directory: DirectoryNode; name: string } | undefined {
    const names = split(path);
    const name = names.pop();
    const directory = this.find(names.join('/'));
    return name !== undefined && directory instanceof DirectoryNode ? { directory, name } : undefined;
  }

  /** Applies one atomic operation, which is visible immediately but not yet durable. */
  change(...changes: Change[]): void {
    for (const { directory, name, node } of changes) {
      if (node === undefined) directory.entries.delete(name);
      else directory.entries.set(name, node);
    }
    this.pending.push(changes);
  }

  /** Makes the changes in a directory durable. As on ext4 and XFS, this includes the entries of its ancestors. */
  sync(path: string): void {
    const directory = this.find(path);
    const onTheWay = new Map<DirectoryNode, string>();
    let above: Node | undefined = this.root;
    for (const name of split(path)) {
      if (above instanceof DirectoryNode) onTheWay.set(above, name);
      above = above instanceof DirectoryNode ? above.entries.get(name) : undefined;
    }
    const reached = new Set(
      this.pending.filter((changes) =>
        changes.some(
          (one) =>
            one.directory === directory ||
            (onTheWay.get(one.directory) === one.name && one.node instanceof DirectoryNode),
        ),
      ),
    );
    this.addEarlierOnes(reached);
    for (const changes of this.pending) if (reached.has(changes)) apply(changes);
    this.pending = this.pending.filter((changes) => !reached.has(changes));
  }

  /** Adds earlier operations on the same entries, because a journal commits them in order. */
  private addEarlierOnes(reached: Set<Change[]>): void {
    const names = new Map<DirectoryNode, Set<string>>();
    for (let index = this.pending.length - 1; index >= 0; index--) {
      const changes = this.pending[index] as Change[];
      if (changes.some(({ directory, name }) => names.get(directory)?.has(name) === true)) reached.add(changes);
      if (!reached.has(changes)) continue;
      for (const { directory, name } of changes) names.getOrInsertComputed(directory, () => new Set()).add(name);
    }
  }

  /** Simulates a power loss: none, all, a prefix or a random subset of the pending operations survive. */
  crash(prng: Prng): void {
    const keepRate = randomKeepRate(prng);
    const first = prng.chance(0.5) ? Math.round(keepRate * this.pending.length) : undefined;
    this.pending.forEach((changes, at) => {
      if (first === undefined ? keepRate === 1 || prng.next() < keepRate : at < first) apply(changes);
    });
    this.pending = [];
    restore(this.root, prng, new Set());
  }
}

function apply(changes: readonly Change[]): void {
  for (const { directory, name, node } of changes) {
    if (node === undefined) directory.durable.delete(name);
    else directory.durable.set(name, node);
  }
}

function restore(directory: DirectoryNode, prng: Prng, done: Set<Node>): void {
  directory.entries = new Map(directory.durable);
  for (const node of directory.entries.values()) {
    if (done.has(node)) continue;
    done.add(node);
    if (node instanceof FileNode) node.content.crash(prng);
    else restore(node, prng, done);
  }
}

export function split(path: string): string[] {
  return path.split('/').filter((name) => name !== '' && name !== '.');
}
