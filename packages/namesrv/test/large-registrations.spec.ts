import { nodeCompression, runToCompletion, type Steps } from '@batonmq/host/internals';
import { Requests, NO_TOPICS } from '@batonmq/protocol';
import { RemotingClient, RequestCode, readJson, writeJson } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { NameServer } from '../src';
import { readRegistrationBody } from '../src/registration-body';
import { listResponse } from '../src/topic-lists';
import { RouteCache } from '../src/route-cache';
import { RouteTable } from '../src/route-table';

/** A large registration takes about a second, and must not block other requests. */

const ADDRESS = '10.9.9.9:9876';
const MANY = 10_000;

function registration(topics: number, version: number, queues = 4) {
  const header = Requests.RegisterBroker.header.encode({
    clusterName: 'C',
    brokerName: 'b',
    brokerAddr: 'b:10911',
    brokerId: 0,
    haServerAddr: 'b:10912',
    compressed: false,
  });
  const topic = { perm: 6, readQueueNums: queues, writeQueueNums: queues };
  const topicConfigTable = Object.fromEntries(Array.from({ length: topics }, (_, at) => [`T${at}`, topic]));
  const dataVersion = { counter: version, stateVersion: 0, timestamp: 1 };
  return { header, body: writeJson({ topicConfigSerializeWrapper: { dataVersion, topicConfigTable } }) };
}

function inPieces<T>(steps: Steps<T>): { pieces: number; value: T } {
  for (let pieces = 1; ; pieces += 1) {
    const { done, value } = steps.next();
    if (done === true) return { pieces, value };
  }
}

class Fixture {
  readonly world = new World({ seed: 1, network: { lossRate: 0 } });
  readonly client = this.newClient('client');
  readonly host = this.world.machine('namesrv', { address: '10.9.9.9' }).boot();

  async start(): Promise<void> {
    await this.finish(new NameServer(this.host).start());
  }

  newClient(name: string): RemotingClient {
    return new RemotingClient(this.world.machine(name).boot());
  }

  register(broker: RemotingClient, topics: number, version: number, queues = 4): Promise<number> {
    const request = { code: RequestCode.REGISTER_BROKER, ...registration(topics, version, queues) };
    return broker.invoke(ADDRESS, request, 60_000).then(({ code }) => code);
  }

  async finish<T>(promise: Promise<T>): Promise<T> {
    let isDone = false;
    const done = (): void => {
      isDone = true;
    };
    promise.then(done, done);
    await this.world.run(60_000, () => isDone);
    return promise;
  }

  /** Of the last topic; undefined when there is no route. */
  async queuesOf(topic: string, more = {}): Promise<number | undefined> {
    const request = { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header: { topic, ...more } };
    const { code, body } = await this.finish(this.client.invoke(ADDRESS, request, 5000));
    if (code !== 0) return undefined;
    return (readJson(body as Buffer) as { queueDatas: { readQueueNums: number }[] }).queueDatas[0]?.readQueueNums;
  }

  async topicCount(): Promise<number> {
    const request = { code: RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER };
    const { body } = await this.finish(this.client.invoke(ADDRESS, request, 5000));
    return (readJson(body as Buffer) as { topicList: string[] }).topicList.length;
  }
}

describe('a registration with many topics', () => {
  let fixture: Fixture;
  beforeEach(async () => {
    fixture = new Fixture();
    await fixture.start();
  });

  it('is decoded and applied in steps of a few milliseconds', async () => {
    const table = new RouteTable({
      topicChanged() {},
      allChanged() {},
      runInBackground: runToCompletion,
      minBrokerIdChanged() {},
    });
    const { header, body } = registration(MANY, 1);
    const form = { compressed: false, version: 479, wallMs: 0 };
    const read = inPieces(readRegistrationBody(body, form, nodeCompression));
    expect(read.pieces).toBeGreaterThan(MANY / 2500);
    const from = { ...Requests.RegisterBroker.header.decode(header), haServerAddr: '', table: read.value };
    const taken = inPieces(table.register(from, { connection: 1, host: 'b' }, 0));
    expect(taken).toMatchObject({ value: { outcome: 'registered' } });
    expect(taken.pieces).toBeGreaterThan(MANY / 2500);
    // The final chunk triggers a scan of all topics for deleted ones.
    const [one] = read.value.topics;
    const part = { ...read.value, topics: one === undefined ? [] : [one] };
    const delta = { since: NO_TOPICS, upTo: 'all', more: false };
    const last = inPieces(table.register({ ...from, table: part, delta }, { connection: 1, host: 'b' }, 0));
    expect([last.pieces > MANY / 2500, table.group('b')?.topicsVersion]).toEqual([true, 'all']);
  });

  it('is listed incrementally, however many topics match', async () => {
    await fixture.finish(fixture.register(fixture.newClient('broker'), MANY, 1));
    let scheduler = 0;
    const after = (_: number, task: () => void): (() => void) => {
      scheduler += 1;
      setImmediate(task);
      return () => {};
    };
    const nothing = new Array<undefined>(MANY).fill(undefined);
    const { body } = await listResponse({ after }, nothing);
    expect([Buffer.concat(body as Buffer[]).toString(), scheduler > 1]).toEqual(['{"topicList":[]}', true]);
    expect(await fixture.topicCount()).toBe(MANY);
  });

  it('is applied in turns of its own where users take turns', async () => {
    await fixture.topicCount();
    const owners: string[] = [];
    const run = (owner: symbol, task: () => boolean): void => {
      owners.push(String(owner));
      fixture.host.timers.after(0, () => {
        while (task());
      });
    };
    Object.defineProperty(fixture.host.network, 'timeShares', { value: { run } });
    expect(await fixture.finish(fixture.register(fixture.client, MANY, 1))).toBe(0);
    expect(owners).toContain('Symbol(registrations)');
  });

  it('has each route encoded once for all unknown zones', async () => {
    await fixture.finish(fixture.register(fixture.client, MANY, 1));
    const get = jest.spyOn(RouteCache.prototype, 'get');
    for (const zone of ['x', 'y', 'z']) {
      expect(await fixture.queuesOf('T0', { __ZONE_MODE: 'true', __ZONE_NAME: zone })).toBeUndefined();
    }
    expect(await fixture.queuesOf('T0')).toBe(4);
    expect(new Set(get.mock.results.map(({ value }): unknown => value)).size).toBe(2);
    get.mockRestore();
  });

  it('is not overtaken by a later one of the same group', async () => {
    const broker = fixture.newClient('broker');
    const both = [fixture.register(broker, MANY, 1, 4), fixture.register(broker, 3000, 2, 8)];
    expect(await fixture.finish(Promise.all(both))).toEqual([0, 0]);
    expect([await fixture.queuesOf('T0'), await fixture.queuesOf('T3000')]).toEqual([8, 4]);
  });

  it('leaves no routes if its broker dies during or after it', async () => {
    for (const enough of [1, MANY]) {
      const broker = fixture.newClient(`broker ${enough}`);
      const registered = fixture.register(broker, MANY, 1).catch(() => undefined);
      while ((await fixture.topicCount()) < enough);
      await fixture.finish(broker.stop());
      await registered;
      await fixture.world.run(1000);
      expect([await fixture.queuesOf('T0'), await fixture.topicCount()]).toEqual([undefined, 0]);
    }
  });
});
