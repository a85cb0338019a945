import { int, schema } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { Broker, capability, delayLevels, timers } from './index';

const host = nodeHost(silentLog);

describe('the options of a broker', () => {
  it('have defaults', () => {
    const { config } = new Broker(host, { brokerName: 'a', flushDiskType: undefined }, [delayLevels]);
    expect(config).toMatchObject({ brokerName: 'a', listenPort: 10911, flushDiskType: 'SYNC_FLUSH' });
  });

  it.each([
    [{ authenticationEnable: true }, 'unknown key authenticationEnable'],
    [{ listenPort: -1 }, 'listenPort'],
    [{ enableControllerMode: true }, 'controllerAddr is missing'],
  ])('reject %j', (config, expected) =>
    expect(() => new Broker(host, config as object, [delayLevels])).toThrow(expected),
  );

  it('include the keys of a custom capability', () => {
    const build = jest.fn();
    const list = [delayLevels, capability(schema('probe', { depth: int(1, { min: 1, doc: 'depth' }) }), build)];
    const create = (depth: number) => new Broker(host, {}, list, { capabilityConfig: { depth } });
    create(7);
    expect(build).toHaveBeenCalledWith(expect.anything(), expect.objectContaining({ depth: 7 }));
    expect(() => create(0)).toThrow('depth');
  });

  it('reject a hook whose method is misspelt', () => {
    const hook = { name: 'audit', beforeSend() {} };
    expect(() => new Broker(host, {}, [delayLevels], { sendHooks: [hook] })).toThrow('sendMessageBefore');
  });
});

it.each([[[]], [[timers]]])('a broker does not start without delay levels, in which retries wait', (list) =>
  expect(() => new Broker(host, {}, list)).toThrow('require the capability "delay levels"'),
);
