import { ResponseCode } from '@batonmq/remoting';
import { DeadLetterAdmin } from './dead-letters';

it('redrives nothing for a user who may send, but not record it', async () => {
  const invokeMaster = async () => ({ code: ResponseCode.NO_PERMISSION, remark: 'no Update on Group:billing' });
  const resend = jest.fn();
  const deadLetters = new DeadLetterAdmin({ host: {}, invokeMaster } as never, { resend } as never, {} as never);
  jest.spyOn(deadLetters, 'read').mockImplementation(async function* () {
    yield { brokerName: 'broker-a', queueId: 0, queueOffset: 7 } as never;
  });

  await expect(deadLetters.redrive('billing', { topic: 'orders' })).rejects.toThrow('no Update on Group:billing');
  expect(resend).not.toHaveBeenCalled();
});
