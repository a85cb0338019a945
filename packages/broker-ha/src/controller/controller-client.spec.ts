import { silentLog, type Host } from '@batonmq/host';
import { RequestCode } from '@batonmq/remoting';
import { ControllerClient, type ControllerRemoting } from './controller-client';

describe('heartbeat-blocked: a blocked controller does not delay the others', () => {
  it('keeps one heartbeat in flight to it, and sends all to the others', async () => {
    const ends: (() => void)[] = [];
    const sent: string[] = [];
    const remoting = {
      onConnected: () => {},
      onConnectionLost: () => {},
      keepWhenSilent: () => {},
      oneway: (address: string) => {
        sent.push(address);
        return address === 'hangs:1' ? new Promise<void>((resolve) => ends.push(resolve)) : Promise.resolve();
      },
    } as unknown as ControllerRemoting;
    const host = { log: silentLog } as unknown as Host;
    const options = { controllerAddr: 'hangs:1;lives:1', silenceMs: 1000 };
    const client = new ControllerClient(host, remoting, options, () => {});
    const beat = async (): Promise<void> => {
      client.heartbeat({ code: RequestCode.BROKER_HEARTBEAT });
      await new Promise(setImmediate);
    };
    for (let i = 0; i < 3; i++) await beat();
    expect(sent).toEqual(['hangs:1', 'lives:1', 'lives:1', 'lives:1']);
    ends[0]?.();
    await beat();
    await beat();
    expect(sent.slice(4)).toEqual(['lives:1', 'hangs:1', 'lives:1']);
  });
});

it.each([
  ['closes a connection on which the controller has been silent', false, 1],
  ['keeps a connection that is newer than that silence', true, 0],
])('%s', async (_name, hasReconnected, closes) => {
  let nowMs = 0;
  const remoting = {
    onConnected: jest.fn<void, [(address: string) => void]>(),
    onConnectionLost: () => {},
    keepWhenSilent: () => {},
    invoke: () => Promise.reject(new Error('timeout')),
    closeAddress: jest.fn(),
  };
  const host = { clock: { monotonicMs: () => nowMs }, timers: { after: () => () => {} } } as unknown as Host;
  const options = { controllerAddr: 'only:1', silenceMs: 1000 };
  const client = new ControllerClient(host, remoting as unknown as ControllerRemoting, options, () => {});
  await client.findLeader();
  nowMs = 1001;
  if (hasReconnected) remoting.onConnected.mock.calls[0]?.[0]('only:1');
  await client.findLeader();
  expect(remoting.closeAddress).toHaveBeenCalledTimes(closes);
});

it('exempts only the controllers from the reset of silent connections', () => {
  const keepWhenSilent = jest.fn<void, [(address: string) => boolean]>();
  const remoting = { onConnected: () => {}, onConnectionLost: () => {}, keepWhenSilent };
  const options = { controllerAddr: 'one:9878;two:9878', silenceMs: 1000 };
  const client = new ControllerClient({} as Host, remoting as unknown as ControllerRemoting, options, () => {});
  const isKept = keepWhenSilent.mock.calls[0]![0];
  expect([...client.addresses, 'one:9876'].map(isKept)).toEqual([true, true, false]);
});
