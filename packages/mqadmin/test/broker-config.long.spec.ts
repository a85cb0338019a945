import { startCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';

it("updateBrokerConfig prints the broker's remark", async () => {
  const mq = await startCluster({ brokers: 1 });
  try {
    const where = ['-n', mq.nameServers, '-c', 'DefaultCluster'];
    const { code, out, error } = await mqadmin('updateBrokerConfig', ...where, '-k', 'traceOn', '-v', 'false');
    expect([code, out + error]).toEqual([0, expect.stringContaining('changes will be lost on restart')]);
  } finally {
    await mq.stop();
  }
}, 120_000);

it('updateBrokerConfig sets a key that is unset, unsets it again, and refuses an unknown one', async () => {
  const mq = await startCluster({ brokers: 1 });
  try {
    const where = ['-n', mq.nameServers, '-c', 'DefaultCluster'];
    const update = async (key: string, value: string) => {
      const { code } = await mqadmin('updateBrokerConfig', ...where, '-k', key, '-v', value);
      const { out } = await mqadmin('getBrokerConfig', ...where);
      return [code, new RegExp(`^${key} *= *(.*)$`, 'm').exec(out)?.[1]];
    };
    expect(await update('cleanFileForciblyEnable', 'true')).toEqual([0, 'true']);
    expect(await update('cleanFileForciblyEnable', '')).toEqual([0, undefined]);
    expect(await update('cleanFileForcibly', 'true')).toEqual([3, undefined]);
  } finally {
    await mq.stop();
  }
}, 120_000);
