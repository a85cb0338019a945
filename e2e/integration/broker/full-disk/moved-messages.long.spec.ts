import { NonRetryableError, type Delivery } from '@batonmq/client';
import { text } from '../../support/client-fixture';
import { PopScenario } from '../../support/pop-scenario';
import { FILE_BYTES, PASSES_MS, fillingDisk } from './filling-disk';

const HOUR_MS = 3_600_000;

type Disk = Awaited<ReturnType<typeof fillingDisk>>;

/** Routine traffic on a disk that stays above the limit for early deletion. */
async function cycleLog(at: Disk, times: number): Promise<void> {
  at.fillTo(87);
  for (let time = 0; time < times; time++) {
    await at.sendFiles(3);
    await at.catchUp();
    await at.pass();
    // A copy may begin a new file.
    expect(Math.max(...at.files())).toBeLessThanOrEqual(2);
  }
}

describe('dead letters', () => {
  const declineAll = (): never => {
    throw new NonRetryableError('declined');
  };
  async function waiting(at: Disk): Promise<Delivery[]> {
    const read = async (): Promise<Delivery[]> => {
      const letters: Delivery[] = [];
      for await (const letter of at.admin.deadLetters.read('billing')) letters.push(letter);
      return letters;
    };
    return at.run(read());
  }

  it('are appended again, once each and with their reason, and can be redriven after a failover', async () => {
    const at = await fillingDisk({ brokers: 2 });
    await at.send('bad-1', 'bad-2');
    await at.catchUp({}, declineAll);
    const before = await waiting(at);
    await cycleLog(at, 3);
    at.cluster.master!.kill();
    await at.pass(5000);

    const identity = (letter: Delivery) => [text(letter), letter.messageId, letter.failureReason, letter.bornTimestamp];
    expect((await waiting(at)).map(identity)).toEqual(before.map(identity));
    expect(before.map(({ failureReason }) => failureReason)).toEqual(
      Array(2).fill(expect.stringContaining('declined')),
    );
    // The name is part of format 2.
    expect((await waiting(at)).map(({ properties }) => Number(properties.get('batondeadsince')))).toEqual(
      before.map(({ storeTimestamp }) => storeTimestamp),
    );
    const bodies: string[] = [];
    await at.consume({}, (message) => void bodies.push(text(message)));
    await at.pass(5000);
    expect(await at.run(at.admin.deadLetters.redrive('billing'))).toBe(2);
    await at.pass(5000);
    expect(bodies.sort()).toEqual(['bad-1', 'bad-2']);
  });

  it('expire when their originals would have', async () => {
    const at = await fillingDisk({ brokerProperties: { fileReservedTime: '1' } });
    await at.send('bad');
    await at.catchUp({}, declineAll);
    await at.sendFiles(1);
    await at.catchUp();
    for (const count of [1, 1, 0]) {
      // Steps of the clock below a minute are followed at once.
      for (let minutes = 0; minutes < 24; minutes++) {
        at.cluster.world.shiftWallClocks(55_000);
        await at.pass(1100);
      }
      await cycleLog(at, 1);
      expect(await waiting(at)).toHaveLength(count);
    }
  });

  it('hold their file if they are many, until they are redriven', async () => {
    const at = await fillingDisk();
    const bodies = await at.sendFiles(2);
    await at.catchUp({}, declineAll);
    await at.sendFiles(1);
    await at.catchUp();
    at.fillTo(92);
    await at.pass();
    expect(await at.rejection()).toContain("mqadmin giveUpMessages -b broker-a -t '%DLQ%billing'");
    expect(await at.holders()).toMatchObject([{ kind: 'space-held-by-dead-letters', values: { group: 'billing' } }]);

    const redriven: string[] = [];
    await at.consume({}, (message) => void redriven.push(text(message).trim()));
    await at.pass(5000);
    await at.run(at.admin.deadLetters.redrive('billing'));
    await at.pass();
    expect([redriven.sort(), at.files(), await at.holders()]).toEqual([bodies.sort(), [1], []]);
  });
});

describe('timer messages', () => {
  it('are appended again, and each is delivered once at its time, unless it was recalled', async () => {
    const at = await fillingDisk({ brokers: 2 });
    const dueMs = at.client.host.clock.wallMs() + 400_000;
    const timer = (body: string, deliverAtMs = dueMs) =>
      at.run(at.producer.send({ topic: 'orders', body, deliverAtMs }));
    await timer('kept');
    await timer('later', dueMs + 20_000);
    await timer('beyond the roll window', dueMs + 60 * HOUR_MS);
    await at.run(at.producer.recall('orders', await timer('recalled before')));
    const receipt = await timer('recalled after');
    await cycleLog(at, 2);
    await at.run(at.producer.recall('orders', receipt));
    await timer('added');
    at.cluster.master!.start();
    await cycleLog(at, 2);

    const [first, second] = at.cluster.brokers.map(({ service }) => service!.core.state.digests());
    expect(first).toEqual(second);
    const status = await at.run(at.admin.brokers.status(at.cluster.master!.address));
    expect(status.get('timerCongestNum')).toBe('4');

    const arrivals: [string, number][] = [];
    await at.consume({}, (message) => void arrivals.push([text(message), at.client.host.clock.wallMs() - dueMs]));
    await at.pass(dueMs + 60_000 - at.client.host.clock.wallMs());
    const secondsLate = arrivals.map(([body, lateMs]) => [body, 2 * Math.floor(lateMs / 2000)]);
    expect(secondsLate.sort()).toEqual([
      ['added', 0],
      ['kept', 0],
      ['later', 20],
    ]);

    at.cluster.world.shiftWallClocks(60 * HOUR_MS);
    await at.pass(10_000);
    expect(arrivals.slice(3).map(([body]) => body)).toEqual(['beyond the roll window']);
  });

  it('are moved for a slave whose disk fills alone', async () => {
    const at = await fillingDisk({ brokers: 2 });
    const slave = at.cluster.brokers.find((one) => one !== at.cluster.master)!;
    await at.run(at.producer.send({ topic: 'orders', body: 'reminder', delayMs: 120_000 }));
    await at.sendFiles(3);
    await at.catchUp();
    at.fillTo(87, [slave]);
    await at.pass();
    expect(slave.service!.store.log.minOffset()).toBeGreaterThan(0);

    at.cluster.master!.kill();
    await at.pass(120_000);
    expect(await at.catchUp()).toEqual(['reminder']);
  });

  it('are moved although messages of their file were popped after them', async () => {
    const at = await PopScenario.start({}, 2);
    await at.send('reminder', { TIMER_DELAY_SEC: '3600' });
    for (let index = 0; index < 12; index++) {
      await at.send('x'.repeat(3700));
      await at.ack(...(await at.pop({ invisibleTime: 5000 })));
    }
    for (const { machine } of at.cluster.brokers) machine.disk.foreignBytes = machine.disk.capacityBytes * 0.87;
    await at.pass(2 * PASSES_MS);
    const logStarts = at.cluster.brokers.map(({ service }) => service!.store.log.minOffset());
    expect(Math.min(...logStarts)).toBeGreaterThanOrEqual(2 * FILE_BYTES);
  });

  it('are moved out of a file that has expired', async () => {
    const at = await fillingDisk({ brokerProperties: { fileReservedTime: '0' } });
    await at.run(at.producer.send({ topic: 'orders', body: 'reminder', delayMs: 120_000 }));
    await cycleLog(at, 1);
    await at.pass(120_000);
    expect(await at.catchUp()).toEqual(['reminder']);
  });

  it('hold their files if they are many, and are delivered on the full disk', async () => {
    const at = await fillingDisk();
    const bodies = await at.sendFiles(3, { delayMs: 2 * PASSES_MS });
    at.fillTo(92);
    await at.pass();
    expect(at.deletedFiles()).toEqual([0]);
    expect(await at.holders()).toMatchObject([{ kind: 'space-held-by-pending', values: { work: 'timer messages' } }]);

    await at.pass();
    expect((await at.catchUp()).sort()).toEqual(bodies.sort());
  });
});
