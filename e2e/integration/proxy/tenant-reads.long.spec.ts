import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { send, startTenants } from './tenants';

it('reports the time of the last message without reading it', async () => {
  const { at, connect, hostile, world } = await startTenants({});
  const { store } = at.cluster.master!.service!;
  await hostile.invoke(send('hostile', ''));
  await at.user('viewer', { resource: 'Topic:hostile', actions: ['Get'], decision: 'Allow' });
  await world.run(100);
  const read = jest.spyOn(store, 'getMessages');
  const { body } = await connect('viewer').invoke({
    code: RequestCode.GET_TOPIC_STATS_INFO,
    header: { topic: 'hostile' },
  });
  expect(String(body)).toContain(`"lastUpdateTimestamp":${store.timeAt('hostile', 0, 0)}`);
  expect(read).not.toHaveBeenCalled();
});

it('does not report a key as missing after an incomplete search', async () => {
  const { at, honest } = await startTenants({});
  const { store } = at.cluster.master!.service!;
  const header = { topic: 'honest', key: 'k', maxNum: 1, beginTimestamp: 0, endTimestamp: 1 };
  const query = async () => (await honest.invoke({ code: RequestCode.QUERY_MESSAGE, header })).code;
  expect(await query()).toBe(ResponseCode.QUERY_NOT_FOUND);
  const truncated = { ...store.queryByKey('honest', 'k', 1, 0, 1), isTruncated: true };
  jest.spyOn(store, 'keyQuery').mockReturnValue(() => truncated);
  expect(await query()).toBe(ResponseCode.SYSTEM_ERROR);
});
