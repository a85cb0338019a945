import { nodeHost, silentLog, type Host } from '@batonmq/host';
import { Fixture, hostOfBoot, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const SLAVE = { enableControllerMode: true };

/** A slave that has copied one record and a part of the next, both confirmed by its master. */
async function slaveInsideRecord(host: Host, partBytes: number): Promise<{ slave: Fixture; end: number }> {
  const master = await Fixture.open(tempRoot());
  const end = await master.put(message('T', 0, 'one'));
  await master.put(message('T', 0, 'two'));
  const slave = await Fixture.open(tempRoot(), SLAVE, host);
  slave.store.log.append(0, master.store.log.read(0, end + partBytes) as Buffer);
  slave.store.log.setConfirmOffset(end + partBytes);
  await slave.store.whenDispatched(end);
  await master.store.stop();
  return { slave, end };
}

async function restart({ root }: Fixture, host: Host) {
  const errors: string[] = [];
  const log = { ...silentLog, error: (_fields: object, text: string) => void errors.push(text), child: () => log };
  const { store } = await Fixture.open(root, SLAVE, { ...host, log });
  const found = { end: store.log.maxOffset(), isTailLost: store.log.unsyncedTailLost(), errors };
  await store.stop();
  return found;
}

describe.each([4, 60])('a slave that has copied %i bytes of a record', (partBytes) => {
  it('has an intact log after a clean stop', async () => {
    const host = nodeHost(silentLog);
    const { slave, end } = await slaveInsideRecord(host, partBytes);
    await slave.store.stop();
    expect(await restart(slave, host)).toEqual({ end, isTailLost: false, errors: [] });
  });

  it('does not report corruption after a reboot', async () => {
    const { slave, end } = await slaveInsideRecord(hostOfBoot('first'), partBytes);
    await slave.kill();
    const found = await restart(slave, hostOfBoot('second'));
    expect(found.end).toBe(end);
    expect(found.errors).not.toContainEqual(expect.stringContaining('corrupt'));
  });
});
