import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, writeJson } from '@batonmq/remoting';
import { World, type SimMachine } from '@batonmq/simulator';
import { NameServer } from '../src';

const NAMESRV = '10.0.0.1';
const ADDRESS = `${NAMESRV}:9876`;

/** The real name server in the simulator, with stub brokers that only register. */
class Fixture {
  readonly world: World;
  private readonly namesrv: SimMachine;
  private readonly observer: RemotingClient;
  private readonly clients = new Map<string, RemotingClient>();

  constructor(seed: number) {
    this.world = new World({ seed });
    this.namesrv = this.world.machine('namesrv', { address: NAMESRV });
    this.observer = new RemotingClient(this.world.machine('observer', { address: '10.0.0.9' }).boot());
  }

  start(): Promise<void> {
    return this.finish(new NameServer(this.namesrv.boot()).start());
  }

  machine(name: string): SimMachine {
    return this.world.machine(name, { address: `${name}.address` });
  }

  async register(name: string, brokerId: number, stateVersion = 0, timeoutMs = 10_000): Promise<number> {
    const topic = { perm: 6, readQueueNums: 4, writeQueueNums: 4 };
    const header = Requests.RegisterBroker.header.encode({
      clusterName: 'C',
      brokerName: 'b',
      brokerAddr: `${name}:10911`,
      brokerId,
      haServerAddr: `${name}:10912`,
      heartbeatTimeoutMillis: timeoutMs,
      enableActingMaster: false,
      compressed: false,
    });
    const dataVersion = { counter: 1, stateVersion, timestamp: 1 };
    const body = writeJson({ topicConfigSerializeWrapper: { dataVersion, topicConfigTable: { T: topic, U: topic } } });
    const response = await this.finish(
      this.client(name).invoke(ADDRESS, { code: RequestCode.REGISTER_BROKER, header, body }, 5000),
    );
    return response.code;
  }

  client(name: string): RemotingClient {
    let client = this.clients.get(name);
    if (client === undefined) {
      client = new RemotingClient(this.machine(name).boot());
      this.clients.set(name, client);
    }
    return client;
  }

  async members(): Promise<Record<string, string>> {
    const request = { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header: { topic: 'T' } };
    const response = await this.finish(this.observer.invoke(ADDRESS, request, 5000));
    if (response.code !== 0) return {};
    const route = JSON.parse(String(response.body)) as { brokerDatas: { brokerAddrs: Record<string, string> }[] };
    return route.brokerDatas[0]?.brokerAddrs ?? {};
  }

  async pass(ms: number): Promise<void> {
    await this.world.run(ms);
  }

  async finish<T>(promise: Promise<T>): Promise<T> {
    let isDone = false;
    const done = (): void => {
      isDone = true;
    };
    promise.then(done, done);
    expect(await this.world.run(60_000, () => isDone)).toBe(true);
    return promise;
  }
}

describe.each([1, 2, 3])('a name server in a simulated world, seed %d', (seed) => {
  let fixture: Fixture;
  beforeEach(async () => {
    fixture = new Fixture(seed);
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
    await fixture.register('s', 1, 0, 600_000);
    fixture.world.partition(['m'], ['namesrv']);
    await fixture.pass(9000);
    expect(await fixture.members()).toHaveProperty('0');
    await fixture.pass(7000);
    expect(await fixture.members()).toEqual({ '1': 's:10911' });
    fixture.world.heal();
    await fixture.pass(1000);
    const again = fixture.register('m', 0).catch(() => fixture.register('m', 0));
    expect(await again).toBe(0);
    expect(await fixture.members()).toEqual({ '0': 'm:10911', '1': 's:10911' });
  });

  it('two-masters-in-route: a master partitioned from its controller is not routed', async () => {
    await fixture.register('old', 0, 1);
    await fixture.register('new', 2, 1);
    await fixture.register('third', 3, 1);
    expect(await fixture.register('new', 0, 2)).toBe(0);
    expect(await fixture.register('old', 0, 1)).toBe(0);
    expect(await fixture.members()).toEqual({ '0': 'new:10911', '3': 'third:10911' });
    fixture.machine('new').kill();
    await fixture.pass(1000);
    expect(await fixture.register('old', 0, 1)).toBe(0);
    expect(await fixture.members()).toEqual({ '3': 'third:10911' });
    expect(await fixture.register('third', 0, 3)).toBe(0);
    expect(await fixture.register('old', 0, 1)).toBe(0);
    expect(await fixture.members()).toEqual({ '0': 'third:10911' });
  });

  it('late-close-deposes: the end of an old connection does not remove a broker that is on a newer one', async () => {
    await fixture.register('m', 0);
    // The name server sees no data or close on the old connection; the broker reconnects.
    fixture.world.partition(['m'], ['namesrv'], { oneWay: true });
    await fixture.pass(2000);
    fixture.client('m').closeAddress(ADDRESS);
    fixture.world.heal();
    expect(await fixture.register('m', 0)).toBe(0);
    await fixture.pass(3000);
    expect(await fixture.members()).toEqual({ '0': 'm:10911' });
  });
});
