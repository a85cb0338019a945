import { getChannelzHandlers } from '@grpc/grpc-js';

/** The gRPC channels of this process that are not closed. */
export const openChannels = (): Promise<number> =>
  new Promise((resolve) => {
    const call = { request: { start_channel_id: '0', max_results: '1000' } };
    getChannelzHandlers().GetTopChannels(call as never, (_, response) => resolve(response?.channel?.length ?? 0));
  });
