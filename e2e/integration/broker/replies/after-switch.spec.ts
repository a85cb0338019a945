import { pair } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { RawClient, settle, startOrders, switchMaster } from '../../support/raw-client';

it('delivers replies before the new master has had a heartbeat from the requester', async () => {
  const cluster = await startOrders();
  const client = new RawClient(cluster);
  const received: string[] = [];
  client.remoting.handle(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, ({ body }) => {
    received.push(String(body));
    return { code: ResponseCode.SUCCESS };
  });
  const reply = async (to: string): Promise<number> => {
    const header = { a: 'g', b: 'DefaultCluster_REPLY_TOPIC', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0' };
    const response = client.invoke(
      RequestCode.SEND_REPLY_MESSAGE_V2,
      { ...header, i: pair('REPLY_TO_CLIENT', to) },
      to,
    );
    return (await settle(cluster, response)).code;
  };
  const heartbeat = JSON.stringify({ clientID: 'old-route', producerDataSet: [{ groupName: 'shop' }] });
  await settle(cluster, client.invoke(RequestCode.HEART_BEAT, {}, heartbeat));
  await switchMaster(cluster);
  await client.send('request', pair('REPLY_TO_CLIENT', 'new-route'));

  expect([await reply('old-route'), await reply('new-route'), await reply('gone')]).toEqual([
    0,
    0,
    ResponseCode.SYSTEM_ERROR,
  ]);
  expect(received).toEqual(['old-route', 'new-route']);
});
