import { Consumer, LiteConsumer, Producer, SimpleConsumer, Worker, type ClientErrorCode } from '../src';

// Most of this test is done by the type check.
it('an array of different clients takes listeners for the events that all of them have', async () => {
  const options = { nameServers: '127.0.0.1:9876', group: 'g', topic: 't' };
  const handler = () => {};
  const consumers = [
    new Consumer(options, handler),
    new LiteConsumer(options, handler),
    new SimpleConsumer(options),
    new Worker(options, handler),
  ];
  const clients = [...consumers, new Producer({ nameServers: options.nameServers })];

  for (const consumer of consumers) {
    expect(consumer.once('deadLetter', ({ message }) => message.messageId)).toBe(consumer);
    // @ts-expect-error only a LiteConsumer has it
    consumer.on('evicted', handler);
  }
  for (const client of clients) {
    expect(client.on('error', ({ code }) => code satisfies ClientErrorCode)).toBe(client);
    expect(client.off('warning', handler)).toBe(client);
    await client.stop();
  }
});
