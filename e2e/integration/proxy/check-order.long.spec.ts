import { pair } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { send, startTenants } from './tenants';

const HALF = pair('TRAN_MSG', 'true') + pair('PGROUP', 'shared');

it("asks each producer in turn, whatever another user's checks do in the same group", async () => {
  const { world, connect, honest, hostile } = await startTenants({});
  const second = connect('honest');
  for (const [id, member] of [honest, second, hostile].entries()) await member.join(`c${id}`, 'shared');
  await hostile.invoke(send('hostile', HALF));
  await honest.invoke(send('honest', HALF));
  await world.run(8000);
  expect(Math.min(honest.pushed.length, second.pushed.length)).toBeGreaterThanOrEqual(3);
});

it('starts with the user that has the fewest transactions, also after a failover', async () => {
  const { at, world, connect, honest, hostile } = await startTenants({});
  await at.user('hostile', { resource: 'Topic:hostile*', actions: ['Pub'], decision: 'Allow' });
  for (const id of ['1', '2', '3']) {
    const config = {
      topic: `hostile${id}`,
      defaultTopic: 'TBW102',
      readQueueNums: '1',
      writeQueueNums: '1',
      perm: '6',
    };
    await at.operate(RequestCode.UPDATE_AND_CREATE_TOPIC, config);
    await hostile.invoke(send(config.topic, HALF + pair('batonsender', id)));
  }
  for (let count = 0; count < 2; count++) await honest.invoke(send('honest', HALF));
  await world.run(1000);
  at.cluster.master?.kill();
  await world.run(15_000);
  const producer = connect('cluster');
  await producer.join('c', 'shared');
  await world.run(2000);
  expect(producer.pushed.slice(0, 5)).toEqual(['honest', 'honest', 'hostile1', 'hostile2', 'hostile3']);
});
