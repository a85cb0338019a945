import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { DeadLetterAdmin } from './dead-letters';

it('redrives nothing for a user who may send, but not record it', async () => {
  const codes: number[] = [];
  const session = {
    host: { clock: { monotonicMs: () => 0 }, random: { next: () => 0.5 } },
    clientId: 'viewer',
    routes: {
      refresh: async () => ({ queues: [{ brokerName: 'broker-a', readQueueNums: 1, writeQueueNums: 1, perm: 6 }] }),
      masterOf: async () => 'master',
    },
    call: async () => ({ header: { offset: 7 } }),
    async invokeMaster(queue: object, { code }: { code: number }) {
      codes.push(code);
      if (code === RequestCode.UPDATE_CONSUMER_OFFSET) {
        return { code: ResponseCode.NO_PERMISSION, remark: 'no Update on Group:billing' };
      }
      return { code: ResponseCode.SUCCESS, extFields: {}, body: Buffer.from(JSON.stringify({ lockOKMQSet: [queue] })) };
    },
  };
  const messages = { resend: jest.fn(), range: async () => ({ minOffset: 0, maxOffset: 8 }) };
  const deadLetters = new DeadLetterAdmin(session as never, messages as never, {} as never);

  await expect(deadLetters.redrive('billing', { topic: 'orders' })).rejects.toThrow('no Update on Group:billing');
  expect(messages.resend).not.toHaveBeenCalled();
  expect(codes).toEqual([RequestCode.LOCK_BATCH_MQ, RequestCode.UPDATE_CONSUMER_OFFSET, RequestCode.UNLOCK_BATCH_MQ]);
});

it.each([{}, { max: 1 }, { reasons: 'declined' }, { all: true, id: 'A1' }])(
  'does not discard with %j',
  async (options) => {
    const deadLetters = new DeadLetterAdmin({} as never, {} as never, {} as never);
    await expect(deadLetters.discard('billing', options)).rejects.toMatchObject({ code: 'BAD_OPTION' });
  },
);
