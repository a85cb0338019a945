import { RequestCode } from '@batonmq/remoting';
import { Group } from '../../support/replica-group';

describe('a replica with syncFromLastFile', () => {
  /** Sends one message in the middle of the log, then fails over to a new replica. */
  async function failOverAfter(properties: Record<string, string>, sysFlag = 0) {
    const group = await Group.start({ syncFromLastFile: 'true', fileReservedTime: '72', messageDelayLevel: '30s' });
    await group.createTopic('Orders');
    await group.fill();
    const sent = await group.send('Orders', 1, properties, { sysFlag });
    await group.fill();
    await group.cluster.world.run(12_000);
    await group.replaceDisk();
    await group.failOver();
    expect(group.store.log.minOffset()).toBeGreaterThan(0);
    return { group, sent };
  }

  it('skips ordinary messages and continues their offsets', async () => {
    const { group } = await failOverAfter({});
    expect(group.count('Orders')).toBe(0);
    expect(await group.send('Orders')).toMatchObject({ queueOffset: '1' });
  });

  it.each([
    ['TIMER_DELAY_SEC', '30'],
    ['DELAY', '1'],
  ])('delivers a pending message with %s', async (name, value) => {
    const { group } = await failOverAfter({ [name]: value });
    expect(group.count('Orders')).toBe(0);
    await group.cluster.world.run(25_000);
    expect(group.count('Orders')).toBe(1);
  });

  it('commits an open transaction', async () => {
    const { group, sent } = await failOverAfter({ TRAN_MSG: 'true', PGROUP: 'shop' }, 4);
    const { msgId = '', queueOffset = '', transactionId = '' } = sent;
    const commitLogOffset = String(parseInt(String(msgId).slice(-16), 16));
    const header = {
      topic: 'Orders',
      producerGroup: 'shop',
      commitOrRollback: '8',
      msgId: transactionId,
      transactionId,
      commitLogOffset,
      tranStateTableOffset: queueOffset,
    };
    await group.invoke(RequestCode.END_TRANSACTION, header);
    await group.cluster.world.run(1000);
    expect(group.count('Orders')).toBe(1);
  });
});
