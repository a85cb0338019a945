import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { clientFixture } from '../support/client-fixture';

afterEach(() => jest.restoreAllMocks());

it.each([
  ['has pulled the next part of a backlog when its first handler starts', false, [0, 2]],
  ['pulls no further part before that if it is ordered', true, [0]],
])('a consumer %s', async (_, ordered, expected) => {
  const { send, consume, until } = await clientFixture();
  await send('a', 'b', 'c', 'd');
  const invoke = jest.spyOn(RemotingClient.prototype, 'invoke');
  const pulledOffsets = (): number[] =>
    invoke.mock.calls
      .filter(([, { code, header }]) => code === RequestCode.PULL_MESSAGE && header?.['topic'] === 'orders')
      .map(([, { header }]) => Number(header?.['queueOffset']));

  const atHandlers: number[][] = [];
  await consume({ ordered, pullBatchSize: 2 }, () => void atHandlers.push(pulledOffsets()));
  await until(() => atHandlers.length === 4);
  expect(atHandlers[0]).toEqual(expected);
});
