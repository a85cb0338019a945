import { responseCodeOf } from '@batonmq/cluster-client';
import { Requests, type TopicConfig } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminRpc } from '../admin-rpc';

/** Gives a group the offset 0 in each queue of a new topic at one master, unless it has an offset there. */
export async function startOffsets(
  rpc: AdminRpc,
  address: string,
  consumerGroup: string,
  { topicName: topic, readQueueNums }: TopicConfig,
): Promise<void> {
  for (let queueId = 0; queueId < readQueueNums; queueId++) {
    const queue = { consumerGroup, topic, queueId };
    // A Java broker ignores `isStart`, and would overwrite an offset.
    const query = Requests.QueryConsumerOffset.request({ ...queue, setZeroIfNotFound: false });
    const existing = await rpc.invoke(address, `the offset of ${consumerGroup}`, query).catch((error: unknown) => {
      if (responseCodeOf(error) !== ResponseCode.QUERY_NOT_FOUND) throw error;
    });
    if (existing !== undefined) continue;
    const start = Requests.UpdateConsumerOffset.request({ ...queue, commitOffset: 0, isStart: true });
    await rpc.invoke(address, `setting the offset of ${consumerGroup}`, start);
  }
}
