import { requestsByCall } from './call-permissions';

const checksFor = (lmqNames: string[]) => {
  const message = { topic: { name: 'T' }, userProperties: { INNER_MULTI_DISPATCH: lmqNames.join() } };
  return requestsByCall['SendMessage']?.({ messages: [message, message] } as never);
};

it('checks each destination of a send once, and limits their number', () => {
  expect(checksFor(Array<string>(20_000).fill('%LMQ%a'))).toHaveLength(2);
  expect(() => checksFor(Array.from({ length: 10_000 }, (_, at) => `%LMQ%${at}`))).toThrow('more than 10000');
});
