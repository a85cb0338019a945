import { NonRetryableError, Producer, RetryLaterError, SuspendError, Worker, type Delivery } from '@batonmq/client';
import { sleep as sleepOn } from '@batonmq/host/internals';
import { RequestCode } from '@batonmq/remoting';
import { z } from 'zod';
import { abortCodeOf, never, text } from '../support/client-fixture';
import { A, B, RelayedCluster } from '../support/relayed-cluster';
import { settle } from '../support/traffic';
import { workerFixture } from './worker-fixture';

const numbers = (length: number) => Array.from({ length }, (_, index) => String(index));

describe('slots', () => {
  it.each([1, 3, 70])('a worker with %d of them leaves the other jobs to the next worker', async (concurrency) => {
    const { cluster, send, work, starts } = await workerFixture();
    await send(...numbers(concurrency + 2));
    await work('first', { concurrency }, never);
    await cluster.world.run(30_000);
    expect(starts).toHaveLength(concurrency);
    await work('second', { concurrency: 5 }, never);
    await cluster.world.run(500);
    expect(starts.slice(concurrency)).toEqual([`second ${concurrency} 1`, `second ${concurrency + 1} 1`]);
  });

  it('each job of a backlog runs once, and the lag is zero afterwards', async () => {
    const { cluster, admin, send, work, starts, run, sleep, codes } = await workerFixture({}, 4);
    for (const part of 'abcdefgh') await send(...numbers(50).map((number) => part + number));
    await work('first', { concurrency: 64 }, ({ queueOffset }) => sleep(queueOffset % 5));
    await cluster.world.run(30_000);
    expect([starts.length, new Set(starts).size, codes]).toEqual([400, 400, []]);
    expect(await run(admin.lag.of('billing'))).toMatchObject({ lag: 0 });
  });

  async function twoGroups() {
    const fixture = await workerFixture();
    const other = fixture.cluster.addReplicaGroup('broker-b', 1)[0]!;
    fixture.cluster.restart(other.name);
    await fixture.cluster.world.run(10_000);
    await fixture.run(fixture.admin.createTopic(other.address, 'orders', 1));
    await fixture.cluster.world.run(2000);
    const sendTo = (brokerName: string, ...bodies: string[]) =>
      fixture.run(Promise.all(bodies.map((body) => fixture.producer.send({ topic: 'orders', brokerName, body }))));
    return { ...fixture, sendTo };
  }

  it('one slot serves two replica groups at once when idle, and in turn when busy', async () => {
    const { cluster, sendTo, work, starts, sleep } = await twoGroups();
    await work('one', {}, () => sleep(100));
    for (const [index, brokerName] of ['broker-a', 'broker-b', 'broker-b', 'broker-a'].entries()) {
      await cluster.world.run(700);
      await sendTo(brokerName, 'idle');
      await cluster.world.run(100);
      expect(starts).toHaveLength(index + 1);
    }
    await sendTo('broker-a', ...Array(20).fill('a'));
    await sendTo('broker-b', 'b');
    await cluster.world.run(500);
    expect(starts).toContain('one b 1');
  });

  it('a replica group that hangs does not hold up the jobs of the other', async () => {
    const { cluster, sendTo, work, starts, sleep } = await twoGroups();
    await sendTo('broker-a', ...Array(50).fill('a'));
    await sendTo('broker-b', ...Array(50).fill('b'));
    await work('one', {}, () => sleep(100));
    await cluster.world.run(1000);
    cluster.partition(['one'], ['broker-1']);
    await cluster.world.run(7000);
    expect(starts.filter((start) => start === 'one b 1')).toHaveLength(50);
  });

  it('a worker stops taking jobs while their acknowledgements are not stored', async () => {
    const { cluster, send, work, starts, until } = await workerFixture();
    for (let part = 0; part < 6; part++) await send(...numbers(50));
    const { core } = cluster.master!.service!;
    const held: (() => void)[] = [];
    core.requests.intercept((request, peer) => {
      if (request.code !== RequestCode.ACK_MESSAGE) return undefined;
      held.push(() => peer.respond(request, { code: 0 }));
      return never();
    });
    await work('one', { invisibleMs: 60_000 }, () => {});
    await cluster.world.run(2500);
    expect(starts).toHaveLength(257);
    for (const respond of held) respond();
    await until(() => starts.length > 257);
  });
});

describe('a long job', () => {
  it('runs once although workers join and leave, and causes no warning', async () => {
    const { cluster, send, work, starts, run, sleep, codes } = await workerFixture({}, 4);
    await send('long');
    const signals: AbortSignal[] = [];
    await work('first', {}, (_, { signal }) => signals.push(signal) && sleep(120_000));
    await cluster.world.run(5000);
    const second = await work('second', {}, () => {});
    await work('third', {}, () => {});
    await cluster.world.run(60_000);
    await run(second.stop());
    await cluster.world.run(120_000);
    expect([starts, signals[0]?.aborted, codes]).toEqual([['first long 1'], false, []]);
  });

  it.each(['kill', 'partition'])('runs once through a failover (%s)', async (fault) => {
    const { cluster, send, work, starts, sleep, until } = await workerFixture({ brokers: 3 });
    await send('long');
    const signals: AbortSignal[] = [];
    await work('first', {}, (_, { signal }) => signals.push(signal) && sleep(60_000));
    await cluster.world.run(6500);
    await work('second', {}, () => {});
    const old = cluster.master!.name;
    const others = [...cluster.brokers.map(({ name }) => name), 'controller-1', 'namesrv-1', 'first', 'second'];
    if (fault === 'kill') cluster.kill(old);
    else cluster.partition([old], [...others.filter((name) => name !== old), 'application']);
    await cluster.world.run(120_000);
    expect([starts, signals[0]?.aborted]).toEqual([['first long 1'], false]);
    await send('next');
    await until(() => starts.length === 2);
  });

  it.each(['master', 'slave'])('runs once whenever its renewal is due, if the %s loses power', async (role) => {
    const { cluster, send, work, starts, sleep, codes } = await workerFixture({ brokers: 2, pace: 'default' });
    await work('first', { concurrency: 40 }, () => sleep(40_000));
    for (const body of numbers(20)) {
      await send(body);
      await cluster.world.run(167);
    }
    await cluster.world.run(2000);
    const { name } = cluster.brokers.find((broker) => (broker === cluster.master) === (role === 'master'))!;
    cluster.crash(name, { silent: true });
    await cluster.world.run(60_000);
    expect([starts.length, codes]).toEqual([20, []]);
  });

  it('moves on within 15 s when its worker is killed', async () => {
    const { cluster, send, work, starts } = await workerFixture();
    await send('long');
    await work('first', {}, never);
    await cluster.world.run(6700);
    await work('second', {}, () => {});
    cluster.world.machine('first').kill();
    await cluster.until('the job has moved', 15_000, () => starts.length === 2);
    expect(starts).toEqual(['first long 1', 'second long 2']);
  });

  it('is aborted before another worker gets it, if its worker is cut off', async () => {
    const { cluster, send, work, starts, until, codes } = await workerFixture();
    await send('long');
    await work('first', {}, async (job, { signal }) => job.attempt === 1 && starts.push(await abortCodeOf(signal)));
    await cluster.world.run(5000);
    await work('second', {}, () => {});
    cluster.partition(['first'], ['broker-1']);
    await until(() => starts.length === 3);
    expect(starts).toEqual(['first long 1', 'QUEUE_LOST', 'second long 2']);
    expect(codes).toContain('ACK_TOO_LATE');
  });
});

describe('stop', () => {
  it('lets a job finish, and takes no other', async () => {
    const { cluster, send, work, starts, run, sleep, until, codes } = await workerFixture();
    await send('a', 'b');
    const first = await work('first', {}, () => sleep(5000));
    await until(() => starts.length === 1);
    await run(first.stop());
    await work('second', {}, () => {});
    await cluster.world.run(30_000);
    expect([starts, codes]).toEqual([['first a 1', 'second b 1'], []]);
  });

  it.each([
    ['returns at its signal', abortCodeOf],
    ['throws at its signal', (signal: AbortSignal) => abortCodeOf(signal).then(() => signal.throwIfAborted())],
    ['ignores its signal', never],
  ])('returns a job whose handler %s, and counts no attempt', async (_, handler) => {
    const { cluster, send, work, starts, run, until } = await workerFixture();
    await send('long');
    const first = await work('first', { maxRetries: 0 }, (__, { signal }) => handler(signal));
    await until(() => starts.length === 1);
    await work('second', { maxRetries: 0 }, () => {});
    await run(first.stop());
    await cluster.until('the job has moved', 4000, () => starts.length === 2);
    await cluster.world.run(30_000);
    expect(starts).toEqual(['first long 1', 'second long 1']);
  });

  it('returns the job of a pop that is in flight', async () => {
    const { cluster, send, work, starts, run } = await workerFixture();
    const first = await work('first', {}, () => {});
    await cluster.world.run(500);
    let stopped: Promise<void> | undefined;
    cluster.master!.service!.core.requests.intercept(({ code }) => {
      if (code === RequestCode.POP_MESSAGE) stopped ??= first.stop();
      return undefined;
    });
    await send('late');
    await cluster.until('the pop', 1000, () => stopped !== undefined);
    await run(stopped!);
    await work('second', {}, () => {});
    await cluster.world.run(4000);
    expect(starts).toEqual(['second late 1']);
  });
});

describe('failures', () => {
  it('are retried after 10 s and 30 s, and the dead letter returns to this group alone', async () => {
    const { cluster, admin, send, work, consume, starts, run, until, now, deadLetters } = await workerFixture();
    const others: string[] = [];
    await consume({ group: 'audit' }, (message) => others.push(text(message)));
    await send('job');
    const times: number[] = [];
    const dead: Delivery[] = [];
    const worker = await work('one', { maxRetries: 2 }, () => {
      if (times.push(now()) <= 3) throw new Error('no printer');
    });
    worker.on('deadLetter', ({ message }) => dead.push(message));
    await until(() => dead.length === 1);
    expect([times[1]! - times[0]!, times[2]! - times[1]!].map((ms) => Math.round(ms / 5000) * 5)).toEqual([10, 30]);
    expect(await deadLetters()).toMatchObject([{ topic: 'orders', failureReason: 'no printer' }]);

    await run(admin.deadLetters.redrive('billing'));
    await cluster.world.run(60_000);
    expect([starts, others]).toEqual([['one job 1', 'one job 2', 'one job 3', 'one job 1'], ['job']]);
  });

  it('a job that crashes each worker becomes a dead letter, and the job before it runs once', async () => {
    const { cluster, send, work, starts, until, deadLetters } = await workerFixture();
    await send('fine', 'crash');
    for (const machine of ['first', 'second']) {
      await work(machine, { maxRetries: 1 }, (job) => text(job) === 'crash' && never());
      await until(() => starts.some((start) => start.startsWith(`${machine} crash`)));
      cluster.world.machine(machine).kill();
    }
    await work('third', { maxRetries: 1 }, () => {});
    await cluster.world.run(60_000);
    expect(starts).toEqual(['first fine 1', 'first crash 1', 'second crash 2']);
    expect((await deadLetters()).map(text)).toEqual(['crash']);
  });

  it("follow the handler's errors, the schema and the timeout", async () => {
    const { cluster, send, work, starts, deadLetters } = await workerFixture();
    await send('"fatal"', '"later"', '"suspended"', '"hangs"', '7', 'no JSON');
    let suspensions = 0;
    const options = { schema: z.string(), maxRetries: 1, retryDelayMs: 1000, handlerTimeoutMs: 2000 };
    await work('one', options, ({ value, attempt }) => {
      if (value === 'fatal') throw new NonRetryableError('fatal');
      if (value === 'later' && attempt === 1) throw new RetryLaterError(40_000);
      if (value === 'suspended' && ++suspensions < 3) throw new SuspendError(1000);
      return value === 'hangs' && never();
    });
    const attemptsOf = (name: string) => starts.filter((one) => one.includes(name)).map((one) => Number(one.at(-1)));
    await cluster.world.run(35_000);
    expect(['fatal', 'later', 'suspended', 'hangs'].map(attemptsOf)).toEqual([[1], [1], [1, 1, 1], [1, 2]]);
    await cluster.world.run(10_000);
    expect(attemptsOf('later')).toEqual([1, 2]);
    expect((await deadLetters()).map(text).sort()).toEqual(['"fatal"', '"hangs"', '7', 'no JSON']);
  });

  it('a delay that the broker rejects is reported, and replaced by the default backoff', async () => {
    const { cluster, send, work, starts, codes } = await workerFixture();
    await send('job');
    await work('one', {}, () => Promise.reject(new RetryLaterError(365 * 86_400_000)));
    await cluster.world.run(35_000);
    expect(starts).toEqual(['one job 1', 'one job 2']);
    expect(codes.slice(0, 2)).toEqual(['HANDLER_FAILED', 'REQUEST_FAILED']);
  });

  it('a retry has its own topic also if the broker names the retry topic', async () => {
    const brokerProperties = { popResponseReturnActualRetryTopic: 'true' };
    const { cluster, send, work, deadLetters } = await workerFixture({ brokerProperties });
    await send('job');
    const topics: string[] = [];
    await work('one', { maxRetries: 1, retryDelayMs: 0 }, ({ topic }) =>
      Promise.reject(new Error(`${topics.push(topic)}`)),
    );
    await cluster.world.run(30_000);
    expect([topics, await deadLetters()]).toMatchObject([['orders', 'orders'], [{ topic: 'orders' }]]);
  });
});

it('takes only the jobs of its subscription, from its start position', async () => {
  const { cluster, producer, work, starts, run } = await workerFixture();
  const send = (tags: string) => run(producer.send({ topic: 'orders', tags, body: tags }));
  await send('Aa');
  await cluster.world.run(2000);
  await work('one', { subscription: 'Aa', from: 'last' }, () => {});
  // BB has the hash of Aa.
  for (const tags of ['other', 'BB', 'Aa']) await send(tags);
  await cluster.world.run(30_000);
  expect(starts).toEqual(['one Aa 1']);
});

it('works through a proxy', async () => {
  const { cluster, proxy } = await RelayedCluster.start();
  const client = { host: cluster.client('worker'), nameServers: proxy.nameServer };
  const starts: string[] = [];
  const worker = new Worker({ ...client, group: 'billing', topic: 'Orders', concurrency: 10, maxRetries: 1 }, (job) => {
    starts.push(`${text(job)} ${job.brokerName}`);
    if (text(job) === 'fails') throw new RetryLaterError(1000);
    return sleepOn(client.host.timers, text(job) === 'long' ? 20_000 : 0);
  });
  const dead: string[] = [];
  worker.on('error', () => {}).on('deadLetter', ({ message }) => dead.push(text(message)));
  await settle(cluster, worker.start());
  await cluster.world.run(500);

  const producer = new Producer(client);
  const bodies = ['a', 'b', 'long', 'fails'];
  for (const brokerName of [A, B]) {
    await settle(cluster, producer.sendBatch(bodies.map((body) => ({ topic: 'Orders', brokerName, body }))));
  }
  await cluster.world.run(60_000);
  const expected = [A, B].flatMap((brokerName) => [...bodies, 'fails'].map((body) => `${body} ${brokerName}`));
  expect([starts.sort(), dead]).toEqual([expected.sort(), ['fails', 'fails']]);
});

it('waits for a topic that does not exist yet', async () => {
  const { cluster, producer, work, starts, run, codes } = await workerFixture();
  await work('one', { topic: 'later' }, () => {});
  await cluster.world.run(5000);
  expect(codes).toEqual(['NO_ROUTE']);
  await run(producer.send({ topic: 'later', body: 'job' }));
  await cluster.until('the job', 3000, () => starts.length === 1);
});

it('is ready between start and stop, and does not start in a group that the broker rejects', async () => {
  const { member, run } = await workerFixture();
  const worker = new Worker(member, () => {});
  expect(await run(worker.status())).toMatchObject({ ready: false, problems: ['the worker has not started'] });
  await run(worker.start());
  expect(await run(worker.status())).toMatchObject({ ready: true });
  await run(worker.stop());
  expect(await run(worker.status())).toMatchObject({ ready: false });

  const strict = await workerFixture({ brokerProperties: { autoCreateSubscriptionGroup: 'false' } });
  await expect(strict.work('one', {}, () => {})).rejects.toMatchObject({ code: 'REQUEST_FAILED' });
});
