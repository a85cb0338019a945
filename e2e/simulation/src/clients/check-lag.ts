import { Requests } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import type { WorkloadContext } from '../scenario/workload-context';

/** The lag that the master reports for a group, in all its queues; undefined if the request has failed. */
export async function reportedLag({ admin }: WorkloadContext, consumerGroup: string) {
  const { ok, body } = await admin.call(RequestCode.GET_CONSUME_STATS, { consumerGroup, withBacklog: true });
  if (!ok) return undefined;
  const { offsetTable } = Requests.GetConsumeStats.response.body.of(commandOf({ code: 0, body }));
  return [...offsetTable.values()].reduce((sum, { backlog }) => sum + (backlog?.lag ?? 0), 0);
}

/** Requires that the lag of a group which consumes everything returns to zero once the cluster has settled. */
export function expectNoLag(context: WorkloadContext, group: string): void {
  context.eventually(async () => {
    const lag = await reportedLag(context, group);
    return lag === 0 ? [] : [`the lag of ${group} is ${lag}, although it consumes everything`];
  });
}
