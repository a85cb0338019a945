import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { silentLog } from '@batonmq/host';
import { BidirectionalCall } from './bidirectional-call';
import { MemoryBudget } from './memory-budget';

it('charges the command of a cancelled stream to its user until the method returns', async () => {
  const budget = new MemoryBudget(silentLog, 10_000);
  let finish = (): void => {};
  const receiver = jest.fn(() => new Promise<void>((resolve) => (finish = resolve)));
  const sendAndCancel = async (): Promise<void> => {
    const stream = Object.assign(new EventEmitter(), { closed: false, respond() {} });
    const owner = { user: 'user', charge() {}, callClosed() {} };
    const method = { requestStream: true, open: async () => receiver } as const;
    const call = new BidirectionalCall(owner as never, { stream, headerBytes: 0 } as never, method, budget);
    call.start();
    call.receive(Buffer.alloc(20_000));
    await setImmediate();
    stream.closed = true;
    stream.emit('close');
  };
  await sendAndCancel();
  await sendAndCancel();
  expect(receiver).toHaveBeenCalledTimes(1);
  finish();
  await setImmediate();
  await sendAndCancel();
  expect(receiver).toHaveBeenCalledTimes(2);
});
