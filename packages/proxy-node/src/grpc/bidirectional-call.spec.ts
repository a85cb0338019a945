import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { BidirectionalCall } from './bidirectional-call';

it('charges the command of a cancelled stream to its user until the method returns', async () => {
  const budget = new Pool(silentLimits(), 'memory.state', 30_000);
  let finish = (): void => {};
  const receiver = jest.fn(
    () =>
      new Promise<void>((resolve) => {
        finish = resolve;
      }),
  );
  const sendAndCancel = async (): Promise<void> => {
    const stream = Object.assign(new EventEmitter(), { closed: false, respond() {} });
    const owner = { user: 'user', payer: () => budget.payer('user'), charge() {}, callClosed() {} };
    const method = { requestStream: true, open: async () => receiver } as const;
    const call = new BidirectionalCall(owner as never, { stream, headerBytes: 0 } as never, method);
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
