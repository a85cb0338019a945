import { RequestCode, ResponseCode, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { decodeMessage, decodeMessages, parseOffsetMessageId } from '@batonmq/message';
import { BrokerFixture } from './broker-fixture';

const COMMIT = 8;
const ROLLBACK = 12;
const GROUP = 'tx-producers';
const pair = (name: string, value: string): string => `${name}\u0001${value}\u0002`;
const bodiesOf = (response: RemotingCommand): string[] =>
  response.body === undefined ? [] : decodeMessages(response.body).map(({ body }) => String(body));

interface Half {
  readonly offset: string;
  readonly physical: string;
  readonly queueId: string;
}

describe('transactions', () => {
  const broker = new BrokerFixture({
    transactionTimeOut: '50',
    transactionCheckInterval: '100',
    transactionCheckMax: '3',
  });
  const asked: RemotingCommand[] = [];
  let decide: (request: RemotingCommand) => number | undefined = () => undefined;

  const end = (half: Half, verdict: number, group = GROUP, fromCheck = false): Promise<RemotingCommand> =>
    broker.invoke(RequestCode.END_TRANSACTION, {
      producerGroup: group,
      tranStateTableOffset: half.offset,
      commitLogOffset: half.physical,
      commitOrRollback: String(verdict),
      fromTransactionCheck: String(fromCheck),
      msgId: 'x',
    });
  const sendHalf = async (topic: string, body: string, more = '', group = GROUP): Promise<Half> => {
    const properties = pair('TRAN_MSG', 'true') + pair('PGROUP', group) + pair('UNIQ_KEY', `key-${body}`) + more;
    const response = await broker.send(topic, body, { queueId: 1, properties });
    expect([response.code, response.extFields['transactionId']]).toEqual([0, `key-${body}`]);
    const { msgId = '', queueOffset = '', queueId = '' } = response.extFields;
    return {
      offset: String(queueOffset),
      queueId: String(queueId),
      physical: String(parseOffsetMessageId(String(msgId)).physicalOffset),
    };
  };
  const heartbeat = (): Promise<RemotingCommand> =>
    broker.invoke(
      RequestCode.HEART_BEAT,
      {},
      writeJson({ clientID: 'c', producerDataSet: [{ groupName: GROUP }], consumerDataSet: [] }),
    );
  const checkNumbers = (id: string): (string | undefined)[] =>
    asked
      .filter(({ extFields }) => extFields['msgId'] === id)
      .map(({ body }) => decodeMessages(body as Buffer)[0]?.properties.get('TRANSACTION_CHECK_TIMES'));
  const pull = (topic: string, from = 0): Promise<RemotingCommand> => broker.pull(topic, from, { queueId: 1 });

  beforeAll(async () => {
    await broker.start();
    broker.client.handle(RequestCode.CHECK_TRANSACTION_STATE, (request) => {
      asked.push(request);
      const verdict = decide(request);
      const { tranStateTableOffset: offset = '', commitLogOffset: physical = '' } = request.extFields;
      if (verdict !== undefined) {
        void end({ offset: String(offset), physical: String(physical), queueId: '' }, verdict, GROUP, true);
      }
      return undefined;
    });
  });
  afterAll(() => broker.end());
  beforeEach(() => {
    asked.length = 0;
    decide = () => undefined;
  });

  it('hides a half message until commit, then delivers it unchanged', async () => {
    const half = await sendHalf('Paid', 'order', pair('TAGS', 'blue') + pair('KEYS', 'k1'));
    expect(half.queueId).toBe('1');
    expect((await pull('Paid')).code).toBe(ResponseCode.PULL_NOT_FOUND);
    expect((await end(half, COMMIT)).code).toBe(0);
    const [message] = decodeMessages((await pull('Paid')).body as Buffer);
    expect(message).toMatchObject({ topic: 'Paid', queueId: 1, preparedTransactionOffset: Number(half.physical) });
    expect(message?.properties.get('TAGS')).toBe('blue');
    expect(message?.properties.get('__transactionId__')).toBe('key-order');
    expect((message?.sysFlag ?? 0) & 0xc).toBe(COMMIT);
  });

  it('commits idempotently', async () => {
    const half = await sendHalf('Once', 'a');
    const responses = await Promise.all([end(half, COMMIT), end(half, COMMIT), end(half, ROLLBACK, GROUP, true)]);
    expect(responses.map(({ code }) => code)).toEqual([0, 0, 0]);
    expect((await end(half, ROLLBACK)).code).toBe(ResponseCode.ILLEGAL_OPERATION);
    expect((await end(half, COMMIT)).code).toBe(0);
    expect(bodiesOf(await pull('Once'))).toEqual(['a']);
  });

  it('never delivers a rolled-back message', async () => {
    const half = await sendHalf('Never', 'a');
    expect((await end(half, ROLLBACK)).code).toBe(0);
    expect((await end(half, COMMIT)).code).toBe(ResponseCode.ILLEGAL_OPERATION);
    await end(await sendHalf('Never', 'b'), COMMIT);
    expect(bodiesOf(await pull('Never'))).toEqual(['b']);
  });

  it.each([
    ['another group', (half: Half) => end(half, COMMIT, 'others')],
    ['another offset of the half queue', (half: Half) => end({ ...half, offset: '999' }, COMMIT)],
    ['a place without a message', (half: Half) => end({ ...half, physical: '1' }, COMMIT)],
    ['a place beyond the log', (half: Half) => end({ ...half, physical: '99999999999' }, COMMIT)],
  ])('rejects an end that names %s', async (_what, invoke) => {
    const half = await sendHalf('Wrong', String(_what).replaceAll(' ', '-'));
    expect((await invoke(half)).code).toBe(ResponseCode.SYSTEM_ERROR);
    expect((await pull('Wrong')).code).toBe(ResponseCode.PULL_NOT_FOUND);
    await end(half, ROLLBACK);
  });

  it('rejects a commit of a normal message', async () => {
    const response = await broker.send('Plain', 'x', { properties: pair('PGROUP', GROUP) });
    const physical = String(parseOffsetMessageId(String(response.extFields['msgId'])).physicalOffset);
    const plain = { offset: '0', physical, queueId: '0' };
    expect((await end(plain, COMMIT)).code).toBe(ResponseCode.SYSTEM_ERROR);
  });

  it('checks an open transaction and applies the decision', async () => {
    decide = () => COMMIT;
    await heartbeat();
    const half = await sendHalf('Asked', 'forgotten');
    await broker.until('it is committed', async () => bodiesOf(await pull('Asked')).length === 1);
    const request = asked.find(({ extFields }) => extFields['tranStateTableOffset'] === half.offset) as RemotingCommand;
    expect(request.extFields).toMatchObject({
      topic: 'Asked',
      commitLogOffset: half.physical,
      msgId: 'key-forgotten',
      transactionId: 'key-forgotten',
      bname: 'broker-a',
    });
    const original = decodeMessage(request.body as Buffer);
    expect([original.topic, original.queueId, String(original.body)]).toEqual(['Asked', 1, 'forgotten']);
    expect(original.physicalOffset).toBe(Number(half.physical));
  });

  it('respects the check immunity time', async () => {
    decide = () => ROLLBACK;
    const half = await sendHalf('Immune', 'a', pair('CHECK_IMMUNITY_TIME_IN_SECONDS', '2'));
    await sendHalf('Immune', 'b');
    await broker.until('the other one is asked about', () =>
      Promise.resolve(asked.some(({ extFields }) => extFields['msgId'] === 'key-b')),
    );
    expect(asked.some(({ extFields }) => extFields['msgId'] === 'key-a')).toBe(false);
    await end(half, ROLLBACK);
  });

  it('moves an unresolved transaction to the discard topic', async () => {
    await sendHalf('Undecided', 'lost');
    await broker.until('it is discarded', async () => {
      const { body } = await broker.pull('TRANS_CHECK_MAX_TIME_TOPIC', 0);
      return body !== undefined && decodeMessages(body).some((message) => String(message.body) === 'lost');
    });
    expect(checkNumbers('key-lost')).toEqual(['1', '2', '3']);
    expect((await pull('Undecided')).code).toBe(ResponseCode.PULL_NOT_FOUND);
  });

  it('continues the numbers of a half message that RocketMQ has checked', async () => {
    decide = () => ROLLBACK;
    await sendHalf('Inherited', 'old', pair('TRANSACTION_CHECK_TIMES', '4'));
    await broker.until('it is checked', () => Promise.resolve(checkNumbers('key-old').length > 0));
    expect(checkNumbers('key-old')[0]).toBe('5');
  });

  it('checks a discarded transaction again on request, and no other message (323)', async () => {
    const resume = async (physical: number | string, topic: string): Promise<number> => {
      const msgId = Number(physical).toString(16).padStart(32, '0');
      return (await broker.invoke(RequestCode.RESUME_CHECK_HALF_MESSAGE, { topic, msgId })).code;
    };
    const rolledBack = await sendHalf('Resumed', 'rolled back', '', 'away');
    await end(rolledBack, ROLLBACK, 'away');
    await heartbeat();
    await sendHalf('Resumed', 'late');
    let discarded: number | undefined;
    await broker.until('it is discarded', async () => {
      const { body = Buffer.alloc(0) } = await broker.pull('TRANS_CHECK_MAX_TIME_TOPIC', 0);
      discarded = decodeMessages(body).find((message) => String(message.body) === 'late')?.physicalOffset;
      return discarded !== undefined;
    });
    decide = () => COMMIT;
    expect(await resume(rolledBack.physical, 'Resumed')).toBe(ResponseCode.SYSTEM_ERROR);
    expect(await resume(discarded as number, 'Other')).toBe(ResponseCode.SYSTEM_ERROR);
    expect(await resume(discarded as number, 'TRANS_CHECK_MAX_TIME_TOPIC')).toBe(ResponseCode.SUCCESS);
    await broker.until('it is committed', async () => (await pull('Resumed')).code === ResponseCode.SUCCESS);
    expect(bodiesOf(await pull('Resumed'))).toEqual(['late']);
    expect(asked.filter(({ extFields }) => extFields['msgId'] === 'key-late').length).toBeGreaterThan(3);
  });

  it('recovers open and ended transactions after a restart', async () => {
    const open = await sendHalf('Again', 'open', '', 'away');
    const ended = await sendHalf('Again', 'ended', '', 'away');
    await end(ended, COMMIT, 'away');
    await broker.restart();
    expect((await end(ended, COMMIT, 'away')).code).toBe(0);
    expect((await end(open, COMMIT, 'away')).code).toBe(0);
    expect(bodiesOf(await pull('Again'))).toEqual(['ended', 'open']);
  });
});
