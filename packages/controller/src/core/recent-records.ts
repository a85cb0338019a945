interface Dated {
  readonly timeMs: number;
  readonly clusterName: string;
  readonly brokerName: string;
}

/** Selects records by cluster, by replica group, or both. */
export interface RecordFilter {
  readonly clusterName?: string | undefined;
  readonly brokerName?: string | undefined;
}

const KEPT_PER_CLUSTER = 1000;
/** Cluster names are untrusted input. */
const MAX_CLUSTERS = 20;

/** The last records of each cluster, oldest first. */
export class RecentRecords<T extends Dated> {
  private readonly byCluster = new Map<string, T[]>();

  constructor(records: readonly T[] = []) {
    for (const record of records) this.add(record);
  }

  add(record: T): void {
    const kept = this.byCluster.getOrInsert(record.clusterName, []);
    kept.push(record);
    if (kept.length > KEPT_PER_CLUSTER) kept.shift();
    const [oldest = ''] = this.byCluster.keys();
    if (this.byCluster.size > MAX_CLUSTERS) this.byCluster.delete(oldest);
  }

  /** Changes some fields of a record, which keeps its position. Does nothing if the record has been evicted. */
  update(record: T, changes: Partial<T>): void {
    const kept = this.byCluster.get(record.clusterName) ?? [];
    const index = kept.indexOf(record);
    if (index >= 0) kept[index] = { ...record, ...changes };
  }

  of(clusterName: string): readonly T[] {
    return this.byCluster.get(clusterName) ?? [];
  }

  get all(): T[] {
    return [...this.byCluster.values()].flat();
  }

  /** Up to `count` matching records, newest first. */
  latest(count: number, { clusterName, brokerName }: RecordFilter): T[] {
    return (clusterName === undefined ? this.all : this.of(clusterName))
      .filter((record) => brokerName === undefined || record.brokerName === brokerName)
      .reverse()
      .sort((a, b) => b.timeMs - a.timeMs)
      .slice(0, Math.max(0, count));
  }
}
