import { withCode } from '../../test/stubs/calls';
import { FILE_SIZE, stubLog } from '../../test/stubs/stub-log';
import { CONFIRMED, HANDSHAKE, LOG_END, sentTo, serverWith } from '../../test/stubs/stub-server';
import { encodeHandshake, encodeReport } from '../wire/ha-codec';

const HIGH_WATER_BYTES = 2 << 20;

/** Three full files, after a first one that retention has deleted. */
function cleanedLog() {
  const log = stubLog(4 * FILE_SIZE);
  log.offsets.start = FILE_SIZE;
  return log;
}

describe('the transfer', () => {
  it('ends packets at the batch size, at an epoch and at the written end', async () => {
    const { epochs, log, join, watcher } = await serverWith({ haTransferBatchSize: 40 });
    epochs.append(2, 70);
    log.append(LOG_END, Buffer.from('not yet written'));

    const slave = join(10);

    expect(sentTo(slave).packets).toEqual([
      { offset: 10, bodyBytes: 40, epoch: 1, epochStart: 0, confirmOffset: CONFIRMED },
      { offset: 50, bodyBytes: 20, epoch: 1, epochStart: 0, confirmOffset: CONFIRMED },
      { offset: 70, bodyBytes: 30, epoch: 2, epochStart: 70, confirmOffset: CONFIRMED },
    ]);
    expect(watcher.sent).toHaveBeenLastCalledWith(HANDSHAKE.brokerId, expect.anything(), LOG_END);
  });

  it('is not rewound by a later report', async () => {
    const { join } = await serverWith();
    const slave = join(0);

    slave.deliver(encodeReport(CONFIRMED));

    expect(sentTo(slave).packets).toHaveLength(1);
  });

  it('releases borrowed bytes when the connection has taken them', async () => {
    const { log, join } = await serverWith();
    const slave = join(0);
    expect(log.release).not.toHaveBeenCalled();

    slave.drain();
    expect(log.release).toHaveBeenCalledTimes(1);
  });

  it('reads nothing for a full connection until it has drained', async () => {
    const { server, log, join } = await serverWith();
    const slave = join(LOG_END);
    slave.bufferedBytes = HIGH_WATER_BYTES;
    server.appended(LOG_END + 10);
    expect(log.borrow).not.toHaveBeenCalled();

    slave.drain();
    expect(log.borrow).toHaveBeenCalledWith(LOG_END, 10);
  });

  it.each([
    ['continues', false, 1],
    ['borrows nothing for a closed connection', true, 0],
  ])('%s after the log has loaded the next bytes', async (_name, closes, reads) => {
    const { log, join, settle } = await serverWith();
    log.load = jest.fn().mockResolvedValueOnce('loaded');
    const slave = join(0);
    slave.drain();
    expect(log.borrow).not.toHaveBeenCalled();

    if (closes) slave.destroy();
    await settle();
    expect(log.borrow).toHaveBeenCalledTimes(reads);
  });

  it.each([undefined, { bytes: Buffer.alloc(0) }])('ends if the log yields %j', async (borrowed) => {
    const { log, join } = await serverWith();
    log.borrow.mockReturnValueOnce(borrowed);

    expect(join(0).closeReason).toEqual(withCode('HA_PROTOCOL'));
    expect(log.borrow).toHaveBeenCalledTimes(1);
  });
});

describe('an empty slave', () => {
  it.each([
    ['the whole log', false, Infinity, FILE_SIZE],
    ['the last file on request', true, Infinity, 3 * FILE_SIZE],
    ['also the files with pending work', true, 3 * FILE_SIZE - 1, 2 * FILE_SIZE],
    ['no deleted file', true, 0, FILE_SIZE],
  ])('receives %s', async (_name, syncFromLastFile, heldOffset, start) => {
    const { log, join } = await serverWith({}, cleanedLog());
    log.heldOffset = () => heldOffset;

    const slave = join(0, { syncFromLastFile });

    expect(sentTo(slave).packets[0]?.offset).toBe(start);
  });

  it('receives nothing until the log knows its pending work', async () => {
    const { log, join, settle } = await serverWith({}, cleanedLog());
    log.loadHeldOffset = jest.fn().mockResolvedValueOnce('loaded');
    const slave = join(0, { syncFromLastFile: true });
    slave.drain();
    expect(sentTo(slave).packets).toEqual([]);

    log.heldOffset = () => 2 * FILE_SIZE;
    await settle();
    expect(sentTo(slave).packets[0]?.offset).toBe(2 * FILE_SIZE);
  });
});

describe('the connection is closed', () => {
  it('if the slave needs a deleted byte', async () => {
    const { join } = await serverWith({}, cleanedLog());

    expect(join(FILE_SIZE).closed).toBe(false);
    expect(join(FILE_SIZE - 1).closeReason).toEqual(withCode('HA_LOG_EXPIRED'));
  });

  it('for a report that the SyncStateSet rejects', async () => {
    const { join, watcher } = await serverWith();
    watcher.reported.mockReturnValue(false);

    expect(join(LOG_END + 1).closeReason).toEqual(withCode('HA_PROTOCOL'));
  });

  it('for a report before the handshake', async () => {
    const { network } = await serverWith();
    const peer = network.incoming();

    peer.deliver(encodeReport(0));

    expect(peer.closeReason).toEqual(withCode('HA_PROTOCOL'));
  });

  it('for a handshake during the transfer', async () => {
    const { join } = await serverWith();
    const slave = join(0);

    slave.deliver(encodeHandshake(HANDSHAKE));

    expect(slave.closeReason).toEqual(withCode('HA_PROTOCOL'));
  });

  it('for an id that no controller assigns', async () => {
    const { claim } = await serverWith();

    expect(claim({ brokerId: 1 }).closed).toBe(false);
    expect(claim({ brokerId: 0 }).closeReason).toEqual(withCode('HA_PROTOCOL'));
  });
});

it('a repeated handshake cannot change a verified id', async () => {
  const { server, claim, echoLastProof } = await serverWith();
  const slave = claim();
  echoLastProof(slave);

  slave.deliver(encodeHandshake({ ...HANDSHAKE, brokerId: 3 }));

  expect(server.slaves.map(({ slaveId }) => slaveId)).toEqual([HANDSHAKE.brokerId]);
  expect(sentTo(slave).responses).toHaveLength(1);
});

it('the timer of flow control ends with the connection', async () => {
  const { join, watcher, settle, pendingTimers } = await serverWith({ haFlowControlEnable: true });
  watcher.isNeeded = () => false;
  const slave = join(0);
  const timers = pendingTimers();

  slave.destroy();
  await settle();

  expect(pendingTimers()).toBe(timers - 1);
});
