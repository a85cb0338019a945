import { clientFixture } from '../support/client-fixture';

it.each(['false', 'true'])(
  'follows namesrvAddr without a restart (DNS lookup: %s)',
  async (fetchNameSrvAddrByDnsLookup) => {
    const { cluster, admin, run } = await clientFixture({
      nameServers: 2,
      brokerProperties: { fetchNameSrvAddrByDnsLookup },
    });
    const all = cluster.namesrvAddress.split(';');
    const update = (list: string) => run(admin.brokers.updateConfig(cluster.master!.address, 'namesrvAddr', list));
    const routed = async () => {
      await cluster.world.run(3000);
      return run(Promise.all(all.map((one) => admin.hasRoute(one, 'orders'))));
    };
    expect((await update(all[0]!)) ?? '').not.toContain('after a restart');
    expect(await routed()).toEqual([true, false]);
    await update(`${all[1]};`);
    expect(await routed()).toEqual([false, true]);
    await expect(update('')).rejects.toThrow('is empty');
    await expect(update('no-port')).rejects.toThrow('not an address');
    expect(await routed()).toEqual([false, true]);
  },
);
