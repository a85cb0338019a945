import { silentLog } from '@batonmq/host';
import { writeJson, type RemotingClient } from '@batonmq/remoting';
import { NameServerWatch } from './name-server-watch';

const OWN = '10.0.0.1:10911';
const OTHER = '10.0.0.2:10911';

/** @param masters the master reported by each name server */
async function watchOf(...masters: string[]): Promise<NameServerWatch> {
  const invoke = async (nameServer: string) => {
    const body = writeJson({ brokerMemberGroup: { brokerAddrs: { 0: masters[Number(nameServer)] } } });
    return { code: 0, body } as unknown as Awaited<ReturnType<RemotingClient['invoke']>>;
  };
  const host = { clock: { monotonicMs: () => 0, wallMs: () => 0 }, log: silentLog };
  const namesrvAddr = masters.map((_, index) => index).join(';');
  const options = { namesrvAddr, brokerClusterName: 'c', brokerName: 'a', ownAddress: OWN };
  const watch = new NameServerWatch(host, { invoke }, options);
  const changed = new Promise<void>((resolve) => void watch.whenChanged(resolve));
  watch.current();
  await changed;
  return watch;
}

describe('the target of the fallback forwarder', () => {
  // A client that is never idle stays connected to the fallback, even after the broker is master again.
  it('is its own broker unless that is down', async () => {
    const watch = await watchOf(OWN, OWN);
    expect(watch.current()).toBeUndefined();
    watch.isBrokerDown = false;
    expect(watch.current()).toEqual({ address: OWN, epoch: 0 });
  });

  it('is another broker as soon as one name server reports it', async () => {
    expect((await watchOf(OWN, OTHER)).current()).toEqual({ address: OTHER, epoch: 0 });
  });
});
