import { Requests, ORDERED } from '@batonmq/protocol';
import { RequestCode, ResponseCode, type OutgoingRequest, type Response } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import type { CallContext } from '../access/call-context';
import { statusOf } from '../errors';
import { AckBatcher } from './ack-batcher';
import { Deliveries } from './deliveries';
import { readHandle, type ReceiptHandle } from './receipt-handle';

const OK = 20000;
const INVALID_RECEIPT_HANDLE = 40013;
const SLAVE_PERSISTENCE_TIMEOUT = 50402;
const HANDLE = readHandle('10 1700000000000 60000 3 0 broker-a 1 10 4711');
/** The end of the queue. */
const MAX_OFFSET = 20;

type BatchReply = (offsets: readonly number[]) => Response | Promise<Response>;
const counting: BatchReply = (offsets) =>
  Requests.BatchAckMessage.reply({ count: offsets.filter((offset) => offset <= MAX_OFFSET).length });

function setUp(replyToBatch = counting) {
  /** A single ack as its offset, a batch as an array. */
  const sent: unknown[] = [];
  const tasks: (() => void)[] = [];
  const serve = (request: OutgoingRequest): Response | Promise<Response> => {
    if (request.code === RequestCode.ACK_MESSAGE) {
      const { offset } = Requests.AckMessage.header.of(commandOf(request));
      sent.push(offset);
      return { code: offset <= MAX_OFFSET ? ResponseCode.SUCCESS : ResponseCode.NO_MESSAGE };
    }
    const offsets = Requests.BatchAckMessage.body.of(commandOf(request)).acks.flatMap((ack) => ack.offsets);
    sent.push(offsets);
    return replyToBatch(offsets);
  };
  const brokers = {
    onNewMaster: jest.fn(),
    async invoke(_name: string, request: OutgoingRequest) {
      const { code, header = {} } = await serve(request);
      return commandOf({ code, header });
    },
  };
  const batcher = new AckBatcher({ endOfTick: (task) => tasks.push(task) }, brokers, new Deliveries(brokers));
  /** Acks in one tick. @returns the status codes */
  const ack = (...acks: (Partial<ReceiptHandle> & Pick<CallContext, 'credentials'>)[]): Promise<number[]> => {
    const codes = acks.map(({ credentials, ...changed }) =>
      batcher.ack({ group: 'g', topic: 't', handle: { ...HANDLE, ...changed } }, { deadlineMs: 1, credentials }).then(
        () => OK,
        (error: unknown) => statusOf(error).code,
      ),
    );
    for (const task of tasks.splice(0)) task();
    return Promise.all(codes);
  };
  return { ack, sent, changeMaster: () => brokers.onNewMaster.mock.calls[0][0]() };
}

const at = (...offsets: number[]) => offsets.map((queueOffset) => ({ queueOffset }));

it('sends the acks of one checkpoint in one request', async () => {
  const { ack, sent } = setUp();
  expect(await ack(...at(12, 10, 11, 10))).toEqual([OK, OK, OK, OK]);
  expect(sent).toEqual([[10, 11, 12]]);
});

it('reports nothing before the broker has responded, and then its failure for each ack', async () => {
  let respond = (_response: Response): void => {};
  const { ack } = setUp(
    () =>
      new Promise((resolve) => {
        respond = resolve;
      }),
  );
  const codes = ack(...at(10, 11));
  expect(await Promise.race([codes, new Promise((resolve) => setImmediate(resolve, 'waiting'))])).toBe('waiting');
  respond({ code: ResponseCode.FLUSH_SLAVE_TIMEOUT });
  expect(await codes).toEqual([SLAVE_PERSISTENCE_TIMEOUT, SLAVE_PERSISTENCE_TIMEOUT]);
});

it('finds the acks that the broker ignored', async () => {
  const { ack, sent } = setUp();
  expect(await ack(...at(10, 99))).toEqual([OK, INVALID_RECEIPT_HANDLE]);
  expect(sent).toEqual([[10, 99], 10, 99]);
});

it.each([
  ['does not count', ResponseCode.SUCCESS],
  ['lacks batch acks', ResponseCode.REQUEST_CODE_NOT_SUPPORTED],
])('sends single acks to a master that %s, until it is replaced', async (_what, code) => {
  const { ack, sent, changeMaster } = setUp(() => ({ code }));
  expect(await ack(...at(10, 99))).toEqual([OK, INVALID_RECEIPT_HANDLE]);
  await ack(...at(11, 12));
  changeMaster();
  await ack(...at(13, 14));
  expect(sent).toEqual([[10, 99], 10, 99, 11, 12, [13, 14], 13, 14]);
});

it.each([
  { popTime: 1 },
  { startOffset: 9 },
  { queueId: 2 },
  { retry: '1' as const },
  { reviveQueueId: 4 },
  { invisibleTime: 1 },
  { brokerName: 'broker-b' },
  { credentials: { accessKey: 'other', secretKey: '' } },
])('does not combine acks that differ in %j', async (difference) => {
  const { ack, sent } = setUp();
  await ack({ queueOffset: 10 }, { queueOffset: 11, ...difference });
  expect(sent).toEqual([10, 11]);
});

it.each([{ reviveQueueId: ORDERED }, { liteTopic: 'x' }, { startOffset: 12 }, { startOffset: -2000 }])(
  'sends acks with %j one by one',
  async (kind) => {
    const { ack, sent } = setUp();
    await ack({ queueOffset: 10, ...kind }, { queueOffset: 11, ...kind });
    expect(sent).toEqual([10, 11]);
  },
);
