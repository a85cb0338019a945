import { Admin, type DeadLetter, type DeadLetterSelection } from '@batonmq/admin';
import { NonRetryableError, type Delivery } from '@batonmq/client';
import { prometheusText } from '@batonmq/metrics';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, ResponseCode } from '@batonmq/remoting';
import { fillingDisk } from '../broker/full-disk/filling-disk';
import { text } from '../support/client-fixture';

type Request = { readonly code: number };

/** Odd messages fail at the gateway, and even ones are declined. A repaired consumer is online. */
async function withLetters(options: Parameters<typeof fillingDisk>[0] = {}, files = 2) {
  const at = await fillingDisk(options);
  const bodies = await at.sendFiles(files, { keys: 'order' });
  const failsAtGateway = (body: string) => Number(body.slice(1)) % 2 === 1;
  await at.catchUp({ ordered: true }, (message: Delivery) => {
    throw new NonRetryableError(failsAtGateway(text(message).trim()) ? 'gateway timed out' : 'card declined');
  });
  const redriven: string[] = [];
  await at.consume({}, (message) => void redriven.push(text(message).trim()));
  await at.pass(5000);

  async function read(selection: DeadLetterSelection): Promise<DeadLetter[]> {
    const letters = [];
    for await (const letter of at.admin.deadLetters.read('billing', selection)) letters.push(letter);
    return letters;
  }
  let operators = 0;
  /** Another operator, whose requests to the master pass through `intercept`. */
  function operator(
    intercept: (request: Request, invoke: () => Promise<unknown>) => unknown = (_, invoke) => invoke(),
  ) {
    operators++;
    const admin = new Admin({
      host: at.cluster.client(`operator-${operators}`),
      nameServers: at.cluster.namesrvAddress,
    });
    const { session } = admin as unknown as { session: { invokeMaster(...args: [unknown, Request]): unknown } };
    const invoke = session.invokeMaster.bind(session);
    session.invokeMaster = (...args) => intercept(args[1], async () => invoke(...args));
    return admin.deadLetters;
  }
  return {
    ...at,
    redriven,
    operator,
    gateway: bodies.filter(failsAtGateway).sort(),
    declined: bodies.filter((body) => !failsAtGateway(body)).sort(),
    waiting: (selection: DeadLetterSelection = {}) => at.run(read(selection)),
  };
}

const bodiesOf = (letters: readonly Delivery[]) => letters.map((letter) => text(letter).trim()).sort();
const identityOf = ({
  messageId,
  topic,
  keys,
  failureReason,
  deadSinceMs,
  attempt,
  bornTimestamp,
  body,
}: DeadLetter) => ({
  messageId,
  topic,
  keys,
  failureReason,
  deadSinceMs,
  attempt,
  bornTimestamp,
  body,
});

const EXTENSIONS: number[] = [RequestCode.REQUEUE_DEAD_LETTERS, RequestCode.REDRIVE_DEAD_LETTERS];

it.each([
  ['BatonMQ', undefined],
  ['RocketMQ', ResponseCode.REQUEST_CODE_NOT_SUPPORTED],
])('keeps the letters that it passes over as they are, and in order, with the requests of %s', async (_, refusal) => {
  const at = await withLetters({ brokers: 2 });
  const deadLetters = at.operator(({ code }, invoke) =>
    refusal !== undefined && EXTENSIONS.includes(code) ? { code: refusal } : invoke(),
  );
  const declined = (await at.waiting({ reason: 'declined' })).map(identityOf);

  expect(await at.run(deadLetters.redrive('billing', { reason: 'gateway' }))).toBe(4);
  await at.pass(15_000);
  expect(at.redriven.sort()).toEqual(at.gateway);
  expect((await at.waiting()).map(identityOf)).toEqual(declined);

  expect(await at.run(deadLetters.discard('billing', { ids: [declined[1]!.messageId] }))).toBe(1);
  await at.pass(15_000);
  at.cluster.master!.kill();
  await at.pass(15_000);
  expect((await at.waiting()).map(identityOf)).toEqual(declined.filter((_one, index) => index !== 1));
  expect(at.redriven).toHaveLength(4);
});

it('writes nothing for an empty selection, and counts only the waiting letters in the metrics', async () => {
  const at = await withLetters();
  async function scrape(): Promise<string> {
    const pieces = [];
    for await (const piece of prometheusText(at.client.host, at.master().core.metrics)) pieces.push(piece);
    return pieces.join('');
  }
  const valuesOf = async (name: string) =>
    Array.from((await at.run(scrape())).matchAll(new RegExp(`^${name}{.*"billing".*} (\\d+)$`, 'gm')), ([, n]) =>
      Number(n),
    );
  const end = () => at.master().store.maxOffsetInQueue('%DLQ%billing', 0);
  expect(await at.run(at.admin.deadLetters.discard('billing', { key: 'other' }))).toBe(0);
  expect([end(), await valuesOf('batonmq_dead_letters_waiting')]).toEqual([8, [8]]);

  await at.run(at.admin.deadLetters.discard('billing', { reason: 'gateway' }));
  expect(await valuesOf('batonmq_dead_letters_waiting')).toEqual([4]);
  expect(await valuesOf('rocketmq_send_to_dlq_messages_total')).toEqual([8]);
  await at.run(at.admin.deadLetters.discard('billing', { all: true }));
  expect(await valuesOf('batonmq_dead_letters_waiting')).toEqual([0]);
  const { findings } = await at.run(at.admin.doctor({ gracePeriodMs: 0 }));
  expect(findings.map(({ kind }) => kind)).not.toContain('dead-letters');
});

describe('a redrive to the group', () => {
  const retriesOf = (at: Awaited<ReturnType<typeof withLetters>>) =>
    at.master().store.read('%RETRY%billing', 0, 0, { maxCount: 100 }).messages;

  it('takes one request, keeps the order, and stores each letter once', async () => {
    const at = await withLetters();
    const letters = await at.waiting();
    const codes: number[] = [];
    const deadLetters = at.operator(({ code }, invoke) => {
      codes.push(code);
      return invoke();
    });
    const logEnd = at.master().store.log.maxOffset();

    expect(await at.run(deadLetters.redrive('billing'))).toBe(8);
    await at.pass(5000);
    expect(codes.filter((code) => code === RequestCode.REDRIVE_DEAD_LETTERS)).toHaveLength(1);
    expect(codes).not.toContain(RequestCode.CONSUMER_SEND_MSG_BACK);
    expect(at.redriven).toEqual(letters.map((letter) => text(letter).trim()));
    expect(retriesOf(at).map(({ reconsumeTimes }) => reconsumeTimes)).toEqual(letters.map(({ attempt }) => attempt));
    expect(at.master().store.log.maxOffset() - logEnd).toBeLessThan(2 * 8 * letters[0]!.body.length);
  });

  it('lets no letter overtake one that is rejected, and keeps them all waiting', async () => {
    const at = await withLetters();
    const { store } = at.master();
    const putDerived = store.putDerived.bind(store);
    let copies = 0;
    jest.spyOn(store, 'putDerived').mockImplementation((message) => {
      if (message.topic === '%RETRY%billing') copies++;
      const isSecond = message.topic === '%RETRY%billing' && copies === 2;
      return putDerived(isSecond ? { ...message, properties: 'x'.repeat(40_000) } : message);
    });

    await expect(at.run(at.admin.deadLetters.redrive('billing'))).rejects.toMatchObject({ code: 'REQUEST_FAILED' });
    await at.pass(5000);
    expect([retriesOf(at).length, (await at.waiting()).length]).toEqual([1, 8]);
  });

  it('drops no letter of a group whose retries are disabled', async () => {
    const at = await withLetters();
    await at.run(at.admin.groups.save(at.cluster.master!.address, { groupName: 'billing', retryQueueNums: 0 }));
    expect(await at.run(at.admin.deadLetters.redrive('billing'))).toBe(8);
    await at.pass(5000);
    expect(at.redriven).toHaveLength(8);
  });

  it('copies from no other topic', async () => {
    const at = await withLetters();
    const [{ topic }] = (await at.waiting()) as [DeadLetter];
    const request = Requests.RedriveDeadLetters.request(
      { group: 'billing', topic, queueId: 0 },
      { letters: [{ queueOffset: 0 }] },
    );
    const client = new RemotingClient(at.cluster.client('forger'));
    const { code } = await at.run(client.invoke(at.cluster.master!.address, request, 3000));
    expect([code, retriesOf(at)]).toEqual([ResponseCode.INVALID_PARAMETER, []]);
  });
});

describe.each(['the tool', 'the master'])('when %s is killed', (victim) => {
  it.each([
    ['REDRIVE_DEAD_LETTERS', RequestCode.REDRIVE_DEAD_LETTERS],
    ['REQUEUE_DEAD_LETTERS', RequestCode.REQUEUE_DEAD_LETTERS],
    ['UNLOCK_BATCH_MQ', RequestCode.UNLOCK_BATCH_MQ],
  ])('at %s, no letter is lost', async (_, fatalCode) => {
    const at = await withLetters({ brokers: 2 });
    let isKilled = false;
    const first = at.operator(async ({ code }, invoke) => {
      if (isKilled && victim === 'the tool') throw new Error('killed');
      if (code !== fatalCode || isKilled) return invoke();
      const response = code === RequestCode.UNLOCK_BATCH_MQ ? undefined : await invoke();
      isKilled = true;
      if (victim === 'the master') at.cluster.master!.kill();
      return response;
    });
    await at.run(first.redrive('billing', { reason: 'gateway' }).catch(() => {}));
    expect(isKilled).toBe(true);
    await at.pass(40_000);

    await at.run(at.admin.deadLetters.redrive('billing', { reason: 'gateway' }));
    await at.pass(15_000);
    expect([...new Set(at.redriven)].sort()).toEqual(at.gateway);
    expect([...new Set(bodiesOf(await at.waiting()))]).toEqual(at.declined);
  });
});

it('lets two operators work one after the other, and keeps a letter that arrives meanwhile', async () => {
  const at = await withLetters();
  const onWait = jest.fn();
  let hasArrived = false;
  const arrive = async ({ code }: Request, invoke: () => Promise<unknown>) => {
    if (code === RequestCode.REQUEUE_DEAD_LETTERS && !hasArrived) {
      hasArrived = true;
      await at.producer.send({ topic: '%DLQ%billing', body: 'late', queueId: 0 });
    }
    return invoke();
  };
  const counts = await at.run(
    Promise.all([
      at.operator(arrive).redrive('billing', { reason: 'gateway', onWait }),
      at.operator(arrive).discard('billing', { reason: 'declined', onWait }),
    ]),
  );
  await at.pass(15_000);
  expect([counts, onWait.mock.calls.length]).toEqual([[4, 4], 1]);
  expect([at.redriven.sort(), bodiesOf(await at.waiting())]).toEqual([at.gateway, ['late']]);
});

it('frees a full disk by discarding a selection', async () => {
  const at = await withLetters({}, 3);
  await at.sendFiles(1);
  await at.pass(10_000);
  at.fillTo(92);
  await at.pass();
  expect(await at.rejection()).toContain('SEND_FAILED');
  expect(await at.holders()).toMatchObject([{ kind: 'space-held-by-dead-letters' }]);

  const [kept, ...others] = await at.waiting();
  const ids = others.map(({ messageId }) => messageId);
  expect(await at.run(at.admin.deadLetters.discard('billing', { ids }))).toBe(11);
  await at.pass();
  expect([at.files(), await at.holders()]).toEqual([[1], []]);
  expect((await at.waiting()).map(identityOf)).toEqual([identityOf(kept!)]);
});
