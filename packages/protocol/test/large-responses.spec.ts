import { Requests } from '../src/index';

it('stops encoding a response that no frame can carry', () => {
  const reply = (count: number) =>
    Requests.GetConsumerListByGroup.reply({}, { consumerIdList: Array(count).fill('\x01'.repeat(2000)) });
  expect(reply(1000).body).toBeDefined();
  // All of it would exceed the longest string of V8.
  expect(() => reply(50_000)).toThrow(expect.objectContaining({ code: 'FRAME_TOO_LARGE' }));
});
