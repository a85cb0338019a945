import type { DamagedRange, DamageListener, RecordSource } from '@batonmq/broker-store';
import { silentLog } from '@batonmq/host';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { InSyncPeers } from '../../core/role/in-sync-peers';
import { ReplicaRepair, type ReplicaRepairDeps } from './replica-repair';

type Invoke = ReplicaRepairDeps['client']['invoke'];
type Response = Awaited<ReturnType<Invoke>>;

const respond = (code: number, body?: Buffer): Response => ({ code, body, extFields: {} }) as unknown as Response;
const RANGE: DamagedRange = { from: 100, to: 130 };

/** A store whose ranges are made of records of ten bytes, and replicas that have some of them. */
function setup(
  replicas: Record<string, readonly number[]>,
  peers = Object.keys(replicas),
): {
  report: (range: DamagedRange) => void;
  repair: ReplicaRepair;
  asked: string[];
  ends: number[];
  settled: Promise<void>;
  /** Fires the retry timer. */
  pauseEnds: () => void;
  pauses: number[];
} {
  let listener: DamageListener = () => {};
  let settle: () => void;
  const settled = new Promise<void>((resolve) => {
    settle = resolve;
  });
  const asked: string[] = [];
  const ends: number[] = [];
  const whole = new Set<number>();
  const damage = {
    ranges: [] as DamagedRange[],
    subscribe: (given: DamageListener) => {
      listener = given;
      return () => {
        listener = () => {};
      };
    },
    repair: async (range: DamagedRange, source: RecordSource) => {
      let at = range.from;
      for (; at < range.to; at += 10) {
        if (whole.has(at)) continue;
        if ((await source(at)) === undefined) break;
        whole.add(at);
      }
      ends.push(at);
      if (at >= range.to) damage.ranges = [];
      if (at >= range.to || ends.length >= peers.length) settle();
      return at;
    },
  };
  const invoke: Invoke = (address, { code, header }) => {
    expect(code).toBe(RequestCode.VIEW_MESSAGE_BY_ID);
    const offset = Number(header?.['offset']);
    asked.push(`${address} ${offset}`);
    if (replicas[address] === undefined) return Promise.reject(new Error('connection refused'));
    const has = replicas[address].includes(offset);
    return Promise.resolve(has ? respond(ResponseCode.SUCCESS, Buffer.alloc(10)) : respond(ResponseCode.SYSTEM_ERROR));
  };
  let pauseEnds = (): void => {};
  const pauses: number[] = [];
  const after = (delayMs: number, task: () => void): (() => void) => {
    pauses.push(delayMs);
    pauseEnds = task;
    return () => {
      pauseEnds = () => {};
    };
  };
  const repair = new ReplicaRepair({
    host: { log: silentLog, timers: { after, every: () => () => {}, endOfTick: (task) => task() } },
    client: { invoke },
    damage,
    peers: () => Promise.resolve(peers),
  });
  repair.start();
  return {
    report: (range) => {
      damage.ranges[0] = range;
      return listener(range);
    },
    repair,
    asked,
    ends,
    settled,
    pauseEnds: () => pauseEnds(),
    pauses,
  };
}

describe('repair from replicas', () => {
  it('fetches the records of a range by offset', async () => {
    const { report, asked, ends, settled } = setup({ a: [100, 110, 120] });
    report(RANGE);
    await settled;
    expect(asked).toEqual(['a 100', 'a 110', 'a 120']);
    expect(ends).toEqual([130]);
  });

  it('tries the next replica if one lacks a record or does not respond', async () => {
    const { report, asked, ends, settled } = setup({ b: [100], c: [110, 120] }, ['a', 'b', 'c']);
    report(RANGE);
    await settled;
    expect(asked).toEqual(['a 100', 'b 100', 'b 110', 'c 110', 'c 120']);
    expect(ends).toEqual([100, 110, 130]);
  });

  it('retries with backoff while no replica is available', async () => {
    const peers: string[] = [];
    const { report, asked, settled, pauseEnds, pauses } = setup({ a: [100, 110, 120] }, peers);
    const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
    report(RANGE);
    await turn();
    pauseEnds();
    await turn();
    expect([asked, pauses]).toEqual([[], [250, 500]]);
    peers.push('a');
    pauseEnds();
    await settled;
    await turn();
    expect([asked, pauses]).toEqual([
      ['a 100', 'a 110', 'a 120'],
      [250, 500],
    ]);
  });

  it('sends no requests after stop', async () => {
    const { report, repair, asked } = setup({ a: [100, 110, 120] });
    repair.stop();
    report(RANGE);
    await new Promise((resolve) => setImmediate(resolve));
    expect(asked).toEqual([]);
  });
});

describe('peer selection', () => {
  const members = '{"brokerMemberGroup":{"brokerAddrs":{0:"m:1",2:"s:2",3:"s:3"},"brokerName":"b","cluster":"c"}}';
  const told = (
    role: { isMaster: boolean; masterAddress: string },
    others: number[],
    invoke: Invoke,
  ): Promise<string[]> => {
    const options = { namesrvAddr: 'n:1;n:2', brokerClusterName: 'c', brokerName: 'b' };
    return new InSyncPeers({ log: silentLog }, { invoke }, options, {
      ...role,
      replicaId: 1,
      inSync: [1, ...others],
    }).addresses();
  };
  const master = { isMaster: true, masterAddress: '' };

  it('a slave uses its master', async () => {
    const unused: Invoke = () => Promise.reject(new Error('not to be asked'));
    expect(await told({ isMaster: false, masterAddress: 'm:1' }, [], unused)).toEqual(['m:1']);
    expect(await told({ isMaster: false, masterAddress: '' }, [], unused)).toEqual([]);
  });

  it('a master uses only in-sync replicas', async () => {
    const invoke: Invoke = () => Promise.resolve(respond(ResponseCode.SUCCESS, Buffer.from(members)));
    expect(await told(master, [3], invoke)).toEqual(['s:3']);
    expect(await told(master, [], invoke)).toEqual([]);
    expect(await told(master, [4], invoke)).toEqual([]);
  });

  it('skips unreachable name servers', async () => {
    const asked: string[] = [];
    const invoke: Invoke = (address) => {
      asked.push(address);
      if (address === 'n:1') return Promise.reject(new Error('connection refused'));
      return Promise.resolve(respond(ResponseCode.SUCCESS, Buffer.from(members)));
    };
    expect(await told(master, [2, 3], invoke)).toEqual(['s:2', 's:3']);
    expect(asked).toEqual(['n:1', 'n:2']);
  });
});
