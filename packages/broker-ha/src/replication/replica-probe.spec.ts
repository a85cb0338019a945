import { ResponseCode, type RemotingClient } from '@batonmq/remoting';
import { ReplicaProbe } from './replica-probe';

describe('replica probe', () => {
  const ADDRESS = '10.0.0.101:10911';
  const replicaAddresses = { addressOf: () => ADDRESS, refresh: () => Promise.resolve() };

  it('leaves the supervisor of a restarting broker, so that the next probe reaches the broker', async () => {
    let code: number = ResponseCode.SERVICE_NOT_AVAILABLE;
    const remoting: Pick<RemotingClient, 'invoke' | 'closeAddress'> = {
      invoke: () => Promise.resolve({ code, extFields: { linkProven: 'true' } } as never),
      closeAddress: (address) => {
        if (address === ADDRESS) code = ResponseCode.SUCCESS;
      },
    };
    const probe = new ReplicaProbe(remoting, replicaAddresses, () => 3);
    expect(await probe.verify(1, 42)).toBe('silent');
    expect(await probe.verify(1, 43)).toBe('shown');
  });

  it.each([
    ['SERVICE_NOT_AVAILABLE', 'silent'],
    ['SYSTEM_BUSY', 'silent'],
    ['REQUEST_CODE_NOT_SUPPORTED', 'mute'],
  ] as const)('waives the proof only after a lasting rejection: %s is %s', async (name, expected) => {
    const remoting = { invoke: () => Promise.resolve({ code: ResponseCode[name] } as never), closeAddress: () => {} };
    expect(await new ReplicaProbe(remoting, replicaAddresses, () => 3).verify(1, 42)).toBe(expected);
  });

  it.each([
    ['1', 'denied'],
    ['2', 'moved'],
  ])('a denial of broker %s about a connection of 1: %s', async (provenBrokerId, said) => {
    const response = { code: 0, extFields: { linkProven: 'false', provenBrokerId } } as never;
    const remoting = { invoke: () => Promise.resolve(response), closeAddress: () => {} };
    expect(await new ReplicaProbe(remoting, replicaAddresses, () => 3).verify(1, 42)).toBe(said);
  });
});
