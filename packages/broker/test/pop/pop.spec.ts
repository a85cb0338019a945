import { Requests, batchAcksOf, encodeBatchAcks, type PoppedMessage, type BatchAck } from '@batonmq/protocol';
import { ResponseCode, decodeRequest, type Peer, type Response } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { Reviver } from '../../src/capabilities/pop/revive/reviver';
import { PopFixture, messagesOf } from './pop-fixture';
import { pointMessage } from '../../src/capabilities/pop/records/revive-message';

describe('pop', () => {
  let work: PopFixture;
  const start = async (...args: ConstructorParameters<typeof PopFixture>): Promise<void> => {
    work = new PopFixture(...args);
    await work.start();
  };
  beforeEach(() => start());

  it('delivers each message of all queues to one consumer', async () => {
    await work.send('t', 0, 'a', 'b');
    await work.send('t', 1, 'c');
    const [first] = work.take({ maxMsgNums: '1' });
    const others = work.bodies();
    expect([String(first?.message.body), ...others].sort()).toEqual(['a', 'b', 'c']);
    expect(work.popNow()?.code).toBe(ResponseCode.POLLING_TIMEOUT);
    expect(work.bodies({ consumerGroup: 'other' })).toHaveLength(3);
  });

  it('counts the row of an acked FIFO batch until it is removed', async () => {
    await work.send('t', 0, 'a');
    await work.pass(100);
    expect(await work.ack(work.take({ order: 'true' })[0] as PoppedMessage)).toBe(0);
    await work.pass(60_000);
    expect(work.pop.orderInfo.bytes).toBeGreaterThan(256);
    await work.pass(30_000);
    expect(work.pop.orderInfo.bytes).toBe(0);
  });

  it('redelivers only messages that were not acked in time', async () => {
    await work.send('t', 0, 'a', 'b', 'c');
    const [a, b, c] = work.take();
    expect(await work.ack(b as PoppedMessage)).toBe(0);
    await work.pass(9000);
    expect(work.bodies()).toEqual([]);
    await work.pass(7000);
    const back = work.take();
    expect(back.map(({ message }) => [String(message.body), message.topic, message.reconsumeTimes])).toEqual([
      ['a', 't', 1],
      ['c', 't', 1],
    ]);
    expect([a, c].map((one) => one?.message.reconsumeTimes)).toEqual([0, 0]);
    for (const one of back) expect(await work.ack(one)).toBe(0);
    await work.pass(60_000);
    expect(work.bodies()).toEqual([]);
  });

  it('delivers the messages behind a gap once, while earlier batches are in flight', async () => {
    await work.send('t', 0, 'a', 'missing', 'b', 'c');
    const read = work.store.getMessages.bind(work.store);
    jest.spyOn(work.store, 'getMessages').mockImplementation((...args) => {
      if (args[0] !== 't' || args[2] !== 1) return read(...args);
      return { ...read(...args), status: 'OFFSET_FOUND_NULL', chunks: [], count: 0, nextBeginOffset: 2 };
    });
    const one = (): string[] => work.bodies({ queueId: '0', maxMsgNums: '1' });
    expect([one(), one(), one(), one()]).toEqual([['a'], ['b'], ['c'], []]);
  });

  it('is not stalled by a checkpoint that is due in years', async () => {
    await work.send('t', 0, 'a');
    const id = { topic: 't', group: 'other', queueId: 0, startOffset: 0, popTime: 4e12, brokerName: 'broker-a' };
    work.store.put(pointMessage(work.pop.reviveTopic, 0, { ...id, invisibleTime: 1, offsets: [0], rePutTimes: 0 }, 0));
    expect(work.bodies()).toEqual(['a']);
    await work.pass(16_000);
    expect(work.bodies()).toEqual(['a']);
  });

  it('does not redeliver an acked message when newer records overtake a timer that is behind', async () => {
    await start({ reviveQueueNum: 1 });
    work.timerLagMs = 6000;
    await work.send('t', 0, 'a');
    expect(await work.ack(work.take()[0] as PoppedMessage)).toBe(0);
    work.makeTopic('other', 1);
    for (let step = 0; step < 80; step++) {
      await work.send('other', 0, 'b');
      // Their checkpoints are due at once, so they bypass the timer.
      for (const one of work.take({ topic: 'other', invisibleTime: '1' })) await work.ack(one, { topic: 'other' });
      await work.pass(250);
    }
    expect(work.bodies()).toEqual([]);
  });

  it('revives the other messages while one cannot be read, and that one later', async () => {
    await work.send('t', 0, 'a', 'b');
    work.take();
    const read = work.store.getMessages.bind(work.store);
    const spy = jest.spyOn(work.store, 'getMessages').mockImplementation((...args) => {
      if (args[0] === 't' && args[2] === 0) throw new Error('EIO');
      return read(...args);
    });
    await work.pass(16_000);
    expect(work.bodies({ invisibleTime: '600000' })).toEqual(['b']);
    spy.mockRestore();
    await work.pass(16_000);
    expect(work.bodies()).toEqual(['a']);
  });

  it.each(['0', '10000'])(
    'redelivers a message whose invisible time is set to %s in the millisecond of its pop',
    async (invisibleTime) => {
      await work.send('t', 0, 'a');
      const [popped] = work.take();
      const header = {
        consumerGroup: 'g',
        topic: 't',
        queueId: '0',
        offset: '0',
        extraInfo: popped?.handle,
        invisibleTime,
      };
      expect(
        await work.invoke(
          (request, peer) =>
            work.pop.acks.changeInvisibleTime(decodeRequest(Requests.ChangeMessageInvisibleTime, request, peer)),
          header,
        ),
      ).toMatchObject({
        code: 0,
      });
      await work.pass(30_000);
      expect(work.bodies()).toEqual(['a']);
    },
  );

  it('reads a burst of acks in small batches', async () => {
    await work.send('t', 0, ...Array.from({ length: 512 }, String));
    for (let left = 16; left > 0; left -= 1) for (const one of work.take()) await work.ack(one);
    const { run } = Reviver.prototype;
    const read: number[] = [];
    const spy = jest.spyOn(Reviver.prototype, 'run').mockImplementation(function (this: Reviver, ackedUntilMs) {
      const before = this.unread;
      const more = run.call(this, ackedUntilMs);
      read.push(before - this.unread);
      return more;
    });
    await work.pass(20_000).finally(() => spy.mockRestore());
    expect(read.reduce((sum, one) => sum + one)).toBeGreaterThan(512);
    expect(Math.max(...read)).toBeLessThan(20);
    expect(work.bodies()).toEqual([]);
  });

  it('loses no message in a failover', async () => {
    await work.send('t', 0, 'a', 'b', 'c');
    const [a] = work.take({ maxMsgNums: '1' });
    await work.pass(1000);
    expect(work.take({ maxMsgNums: '1' })).toHaveLength(1);
    // The checkpoint of b may be lost, so the new master redelivers b. It revives a from the checkpoint in the log.
    work.takeOver();
    expect(work.bodies()).toEqual(['b', 'c']);
    await work.pass(20_000);
    expect(work.bodies().sort()).toEqual(['a', 'b', 'b', 'c']);
    expect(a?.message.queueOffset).toBe(0);
  });

  it('delivers nothing while checkpoints cannot be stored', async () => {
    await work.send('t', 0, 'a');
    work.rejects = true;
    expect(work.popNow()?.code).toBe(ResponseCode.SYSTEM_BUSY);
    work.rejects = false;
    expect(work.bodies()).toEqual(['a']);
  });

  it('long-polls for new and retry messages', async () => {
    const responses: Response[] = [];
    await work.send('t', 0, 'a');
    expect(work.bodies()).toEqual(['a']);
    const wait = { pollTime: '30000' };
    expect(work.popNow(wait, (response) => responses.push(response))).toBeUndefined();
    await work.pass(1000);
    await work.send('t', 1, 'b');
    const [b] = messagesOf(responses[0]);
    expect(String(b?.message.body)).toBe('b');
    expect(await work.ack(b as PoppedMessage)).toBe(0);
    expect(work.popNow(wait, (response) => responses.push(response))).toBeUndefined();
    await work.pass(16_000);
    expect(messagesOf(responses[1]).map(({ message }) => String(message.body))).toEqual(['a']);
    expect(work.popNow({ pollTime: '500' }, (response) => responses.push(response))).toBeUndefined();
    await work.pass(500);
    expect(responses[2]?.code).toBe(ResponseCode.POLLING_TIMEOUT);
  });

  it('keeps a message invisible for longer', async () => {
    await work.send('t', 0, 'a');
    const [a] = work.take();
    await work.pass(8000);
    const extraInfo = a?.handle ?? '';
    const header = { consumerGroup: 'g', topic: 't', queueId: '0', offset: '0', extraInfo, invisibleTime: '30000' };
    const response = (await work.invoke(
      (request, peer) =>
        work.pop.acks.changeInvisibleTime(decodeRequest(Requests.ChangeMessageInvisibleTime, request, peer)),
      header,
    )) as Response;
    const { popTime, invisibleTime, reviveQid } = Requests.ChangeMessageInvisibleTime.response.header.decode(
      response.header ?? {},
    );
    expect(invisibleTime).toBe(30_000);
    await work.pass(20_000);
    expect(work.bodies()).toEqual([]);
    const handle = `0 ${popTime} ${invisibleTime} ${reviveQid} 0 broker-a 0 0`;
    expect(await work.ack({ ...(a as PoppedMessage), handle })).toBe(0);
    await work.pass(60_000);
    expect(work.bodies()).toEqual([]);
  });

  it('delivers ordered messages one batch at a time', async () => {
    const order = { order: 'true', queueId: '0' };
    await work.send('t', 0, 'a', 'b', 'c');
    const [a, b] = work.take({ ...order, maxMsgNums: '2' });
    expect(work.bodies(order)).toEqual([]);
    const responses: Response[] = [];
    expect(work.popNow({ ...order, pollTime: '30000' }, (response) => responses.push(response))).toBeUndefined();
    expect(await work.ack(a as PoppedMessage)).toBe(0);
    expect(responses).toEqual([]);
    expect(await work.ack(b as PoppedMessage)).toBe(0);
    const [c] = messagesOf(responses[0]);
    expect([String(c?.message.body), c?.reconsumeTimes]).toEqual(['c', 0]);
    // An unacked message is redelivered from its own queue once it is visible.
    expect(work.popNow({ ...order, pollTime: '30000' }, (response) => responses.push(response))).toBeUndefined();
    await work.pass(10_000);
    expect(messagesOf(responses[1]).map((one) => [String(one.message.body), one.reconsumeTimes])).toEqual([['c', 1]]);
  });

  it('preserves order across a failover during a batch', async () => {
    const order = { order: 'true', queueId: '0', maxMsgNums: '2' };
    await work.send('t', 0, 'a', 'b', 'c', 'd', 'e');
    const done: string[] = [];
    for (let round = 0; round < 20 && done.length < 5; round++) {
      const batch = work.take(order);
      const [first] = batch;
      // Fail over after one of two acks.
      if (first !== undefined && (await work.ack(first)) === 0) done.push(String(first.message.body));
      work.takeOver();
      await work.pass(11_000);
    }
    expect(done).toEqual(['a', 'b', 'c', 'd', 'e']);
    expect(work.bodies(order)).toEqual([]);
  });

  it('keeps quickly acked checkpoints out of the log with enablePopBufferMerge', async () => {
    await start({ enablePopBufferMerge: true });
    await work.send('t', 0, 'a', 'b');
    const end = work.store.log.maxOffset();
    for (const one of work.take()) expect(await work.ack(one)).toBe(0);
    await work.pass(1000);
    expect([work.offsets.get('t@g@0'), work.store.log.maxOffset()]).toEqual([2, end]);
    await work.send('t', 0, 'c', 'd');
    const [c] = work.take();
    expect(await work.ack(c as PoppedMessage)).toBe(0);
    await work.pass(30_000);
    expect([work.offsets.get('t@g@0'), work.bodies()]).toEqual([4, ['d']]);
  });

  it('handles notification, polling info and peek', async () => {
    const { notifications } = work.pop;
    const place = { consumerGroup: 'g', topic: 't', queueId: '-1' };
    const hasMsg = (response: unknown): string | undefined =>
      (response as Response | undefined)?.header?.['hasMsg']?.toString();
    await work.send('t', 0);
    const told: Response[] = [];
    const listen = { ...place, pollTime: '5000', bornTime: '0' };
    const notify = () =>
      work.invoke(
        (request, peer) => notifications.notify(decodeRequest(Requests.Notification, request, peer)),
        listen,
        (one) => told.push(one),
      );
    expect(notify()).toBeUndefined();
    await work.send('t', 1, 'a');
    expect(told.map(hasMsg)).toEqual(['true']);
    expect(hasMsg(notify())).toBe('true');
    const peek = work.invoke(
      (request, peer) => notifications.peek(decodeRequest(Requests.PeekMessage, request, peer)),
      {
        ...place,
        maxMsgNums: '5',
      },
    ) as Response;
    expect([peek.code, peek.header?.['restNum']]).toEqual([0, 1]);
    expect(work.bodies()).toEqual(['a']);
    expect(work.popNow({ pollTime: '5000' })).toBeUndefined();
    const info = work.invoke(
      (request, peer) => notifications.pollingInfo(decodeRequest(Requests.PollingInfo, request, peer)),
      place,
    ) as Response;
    expect(info.header?.['pollingNum']).toBe(1);
  });

  it.each([
    [{ topic: 'none' }, ResponseCode.TOPIC_NOT_EXIST],
    [{ queueId: '2' }, ResponseCode.INVALID_PARAMETER],
    [{ maxMsgNums: '33' }, ResponseCode.INVALID_PARAMETER],
    [{ bornTime: '1000' }, ResponseCode.POLLING_TIMEOUT],
  ])('rejects %j with %i', async (fields, code) => {
    await work.send('t', 0, 'a');
    expect(work.popNow(fields)?.code).toBe(code);
    work.role.isMaster = false;
    expect(work.popNow()?.code).toBe(ResponseCode.SYSTEM_BUSY);
  });

  it('counts only the offsets of a batch ack that it accepted', async () => {
    await work.send('t', 0, 'a', 'b');
    const handles = work.take().map(({ handle }) => handle);
    const [ack] = batchAcksOf('t', 'g', handles) as [BatchAck];
    const countOf = async (changed: Partial<BatchAck>) => {
      const { BatchAckMessage: type } = Requests;
      const request = type.request({ wantsCount: true }, { brokerName: 'broker-a', acks: [{ ...ack, ...changed }] });
      const { header = {} } = await work.pop.acks.batchAck(decodeRequest(type, commandOf(request), {} as Peer));
      return type.response.header.decode(header).count;
    };
    expect(await countOf({ reviveQueueId: 500 })).toBe(0);
    expect(await countOf({ offsets: [0, 99] })).toBe(1);
    expect(await countOf({})).toBe(2);
  });

  it('handles batch acks', async () => {
    await work.send('t', 0, 'a', 'b', 'c');
    await work.send('t', 1, 'd');
    const handles = work.take().flatMap(({ message, handle }) => (String(message.body) === 'b' ? [] : [handle]));
    const body = encodeBatchAcks({ brokerName: 'broker-a', acks: batchAcksOf('t', 'g', handles) });
    expect(
      await work.pop.acks.batchAck(decodeRequest(Requests.BatchAckMessage, commandOf({ code: 0, body }), {} as Peer)),
    ).toEqual({ code: 0 });
    await work.pass(60_000);
    expect(work.bodies()).toEqual(['b']);
  });

  it.each([
    [{}, '%RETRY%g_t'],
    [{ enableRetryTopicV2: true }, '%RETRY%g+t'],
  ])('with %j uses the retry topic %s', async (version, retryTopic) => {
    await start({ ...version, popResponseReturnActualRetryTopic: true });
    await work.send('t', 0, 'a');
    expect(work.bodies()).toEqual(['a']);
    await work.pass(20_000);
    expect(work.take().map(({ message }) => message.topic)).toEqual([retryTopic]);
  });

  it.each([true, false])('reads V1 retry topics after switching to V2: %s', async (isRead) => {
    const settings = { enableRetryTopicV2: false, retrieveMessageFromPopRetryTopicV1: isRead };
    await start(settings);
    await work.send('t', 0, 'a');
    expect(work.bodies()).toEqual(['a']);
    await work.pass(20_000);
    Object.assign(settings, { enableRetryTopicV2: true });
    work.takeOver();
    expect(work.bodies()).toEqual(isRead ? ['a'] : []);
  });

  it('rejects acks for messages that were not popped', async () => {
    await work.send('t', 0, 'a');
    const [a] = work.take();
    const ack = (fields: object) => work.ack(a as PoppedMessage, fields);
    expect(await ack({ topic: 'none' })).toBe(ResponseCode.TOPIC_NOT_EXIST);
    expect(await ack({ queueId: '7' })).toBe(ResponseCode.MESSAGE_ILLEGAL);
    expect(await ack({ offset: '7' })).toBe(ResponseCode.NO_MESSAGE);
    expect(await ack({ extraInfo: 'nonsense' })).toBe(ResponseCode.INVALID_PARAMETER);
    expect(await ack({ extraInfo: '0 1 2 77 0 broker-a 0 0' })).toBe(ResponseCode.INVALID_PARAMETER);
  });
});
