import type { GroupRetention } from '@batonmq/admin';
import { USUAL_RESERVED_HOURS, mapLimited } from '@batonmq/admin/internals';
import * as v from 'valibot';
import { replicaAt } from './brokers';
import { clusterEndpoint, count, endpoint, name, text } from './endpoint';
import { applyToEach, mastersOfTopic } from './targets';

/** Without `hours`, the broker's retention applies. */
const change = v.strictObject({ name, hours: v.optional(v.pipe(count, v.minValue(1))) });

export const retentionQueries = {
  /** At each master that has the topic. */
  topicRetention: clusterEndpoint(v.strictObject({ name }), async ({ admin }, { name }) => {
    const groups: readonly GroupRetention[] = await admin.retention.list({}, name);
    return { groups, usualHours: USUAL_RESERVED_HOURS };
  }),

  /** What fills one broker's disk. RocketMQ and earlier releases do not tell. */
  brokerRetention: clusterEndpoint(v.strictObject({ address: text }), async (workspace, { address }) => {
    await replicaAt(workspace, address);
    return { retention: await workspace.admin.retention.at(address), usualHours: USUAL_RESERVED_HOURS };
  }),

  /** The replica groups in which `setRetention` would delete messages. */
  retentionPreview: endpoint(change, async (workspace, { name, hours }) => {
    const masters = await mastersOfTopic(workspace, name);
    const previews = await mapLimited(masters, (master) => workspace.admin.retention.preview(master, name, hours));
    return { deletions: previews.filter((preview) => preview !== undefined) };
  }),
};

export const retentionActions = {
  /** In every replica group that has the topic. */
  setRetention: endpoint(change, async (workspace, { name, hours }) => {
    const masters = await mastersOfTopic(workspace, name);
    await applyToEach(masters, ({ address }) => workspace.admin.retention.set(address, name, hours));
  }),
};
