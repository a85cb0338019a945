import { SubscriptionGroups } from '../groups/subscription-groups';
import { Metadata } from '../metadata/metadata';
import { MetadataLog } from '../metadata/metadata-log';
import { SnapshotServer } from '../metadata/snapshot-server';
import { OffsetChanges } from '../offsets/offset-changes';
import { builtInTopics } from '../topics/built-in-topics';
import { TopicTable } from '../topics/topic-table';
import type { WithReplication } from './replication';

/** The tables that are replicated through the commit log. */
export interface WithMetadata extends WithReplication {
  /** All those tables. Capabilities can add their own. */
  readonly metadata: Metadata;
  /** Changes the tables. */
  readonly metadataLog: MetadataLog;
  readonly snapshots: SnapshotServer;
  readonly topics: TopicTable;
  readonly groups: SubscriptionGroups;
  readonly offsetChanges: OffsetChanges;
}

export function addMetadata(earlier: WithReplication): WithMetadata {
  const { host, config, role, store, tables, offsets, group } = earlier;
  const metadata = new Metadata(host, tables);
  const metadataLog = new MetadataLog({ host, config, store, group, role, metadata });
  const snapshots = new SnapshotServer(host, metadata, store.format);

  const tableDeps = { host, tables, metadata, metadataLog };
  const topics = new TopicTable(tableDeps, builtInTopics(config), config.enableLmq, store.topicDirectories);
  const groups = new SubscriptionGroups(tableDeps, config);
  const offsetChanges = new OffsetChanges({ host, store, metadata, metadataLog, topics, groups, offsets });
  return { ...earlier, metadata, metadataLog, snapshots, topics, groups, offsetChanges };
}
