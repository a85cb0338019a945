import { ADDRESS, SimulatedNameServer } from './simulated-name-server';

describe.each([1, 2, 3])('a name server in a simulated world, seed %d', (seed) => {
  let fixture: SimulatedNameServer;
  beforeEach(async () => {
    fixture = new SimulatedNameServer(seed);
    await fixture.start();
  });

  it('a killed broker is out of the routes at once', async () => {
    await fixture.register('m', 0);
    await fixture.register('s', 1);
    expect(await fixture.members()).toEqual({ '0': 'm:10911', '1': 's:10911' });
    fixture.machine('m').kill();
    await fixture.pass(1000);
    expect(await fixture.members()).toEqual({ '1': 's:10911' });
  });

  it('a partitioned broker is removed after its heartbeat timeout and can register again', async () => {
    await fixture.register('m', 0);
    await fixture.register('s', 1, { heartbeatTimeoutMillis: 600_000 });
    fixture.world.partition(['m'], ['namesrv']);
    await fixture.pass(9000);
    expect(await fixture.members()).toHaveProperty('0');
    await fixture.pass(7000);
    expect(await fixture.members()).toEqual({ '1': 's:10911' });
    fixture.world.heal();
    await fixture.pass(1000);
    const again = fixture.register('m', 0).catch(() => fixture.register('m', 0));
    expect(await again).toMatchObject({ code: 0 });
    expect(await fixture.members()).toEqual({ '0': 'm:10911', '1': 's:10911' });
  });

  it('two-masters-in-route: a master partitioned from its controller is not routed', async () => {
    await fixture.register('old', 0, { epoch: 1 });
    await fixture.register('new', 2, { epoch: 1 });
    await fixture.register('third', 3, { epoch: 1 });
    expect(await fixture.register('new', 0, { epoch: 2 })).toMatchObject({ code: 0 });
    expect(await fixture.register('old', 0, { epoch: 1 })).toMatchObject({ code: 0 });
    expect(await fixture.members()).toEqual({ '0': 'new:10911', '3': 'third:10911' });
    fixture.machine('new').kill();
    await fixture.pass(1000);
    expect(await fixture.register('old', 0, { epoch: 1 })).toMatchObject({ code: 0 });
    expect(await fixture.members()).toEqual({ '3': 'third:10911' });
    expect(await fixture.register('third', 0, { epoch: 3 })).toMatchObject({ code: 0 });
    expect(await fixture.register('old', 0, { epoch: 1 })).toMatchObject({ code: 0 });
    expect(await fixture.members()).toEqual({ '0': 'third:10911' });
  });

  it('late-close-deposes: the end of an old connection does not remove a broker that is on a newer one', async () => {
    await fixture.register('m', 0);
    // The name server sees no data or close on the old connection; the broker reconnects.
    fixture.world.partition(['m'], ['namesrv'], { oneWay: true });
    await fixture.pass(2000);
    fixture.client('m').closeAddress(ADDRESS);
    fixture.world.heal();
    expect(await fixture.register('m', 0)).toMatchObject({ code: 0 });
    await fixture.pass(3000);
    expect(await fixture.members()).toEqual({ '0': 'm:10911' });
  });
});
