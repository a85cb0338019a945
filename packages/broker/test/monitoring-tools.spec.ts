import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { RequestCode } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

const LONG = /^-?\d+$/;
const DOUBLE = /^-?\d+(\.\d+)?$/;
const RATES = /^\d+\.\d+ \d+\.\d+ \d+\.\d+$/;
const RANGES = '<=0ms 0~10ms 10~50ms 50~100ms 100~200ms 200~500ms 500ms~1s 1~2s 2~3s 3~4s 4~5s 5~10s 10s~'.split(' ');

const all = (format: RegExp, keys: readonly string[]) => keys.map((key) => [key, format] as const);
const combine = (prefixes: readonly string[], suffixes: readonly string[]): string[] =>
  prefixes.flatMap((prefix) => suffixes.map((suffix) => prefix + suffix));

/**
 * What rocketmq-exporter parses. It drops all runtime metrics of a broker if one value is missing or malformed.
 * rocketmq-dashboard reads a subset: the rates, the daily totals and the version.
 */
const RUNTIME_INFO = [
  ...all(LONG, combine(['msgPutTotal', 'msgGetTotal'], ['TodayNow', 'TodayMorning', 'YesterdayMorning'])),
  ...all(LONG, combine(['sendThreadPool', 'pullThreadPool', 'queryThreadPool'], ['QueueSize', 'QueueCapacity'])),
  ...all(LONG, combine(['sendThreadPool', 'pullThreadPool', 'queryThreadPool'], ['QueueHeadWaitTimeMills'])),
  ...all(LONG, ['putMessageEntireTimeMax', 'getMessageEntireTimeMax', 'putMessageTimesTotal', 'putMessageSizeTotal']),
  ...all(LONG, ['commitLogMinOffset', 'commitLogMaxOffset', 'dispatchMaxBuffer', 'dispatchBehindBytes']),
  ...all(LONG, ['bootTimestamp', 'earliestMessageTimeStamp', 'startAcceptSendRequestTimeStamp', 'brokerVersion']),
  ...all(LONG, ['pageCacheLockTimeMills', 'remainTransientStoreBufferNumbs']),
  ...all(DOUBLE, ['commitLogDiskRatio', 'consumeQueueDiskRatio', 'remainHowManyDataToFlush']),
  ...all(DOUBLE, ['putMessageAverageSize', 'putLatency99', 'putLatency999']),
  ...all(RATES, ['putTps', 'getMissTps', 'getFoundTps', 'getTotalTps', 'getTransferredTps', 'getTransferedTps']),
  ...all(/./, ['runtime', 'brokerVersionDesc']),
  ['commitLogDirCapacity', /^Total : [\d.]+ [KMGT]iB, Free : [\d.]+ [KMGT]iB\.$/],
  ['putMessageDistributeTime', new RegExp(`^${RANGES.map((name) => `\\[${name}\\]:\\d+`).join(' ')}$`)],
] as const;

describe('responses for rocketmq-exporter and rocketmq-dashboard', () => {
  let broker: BrokerFixture;
  afterEach(() => broker.end());

  const runtimeInfo = async (): Promise<Record<string, string>> =>
    JSON.parse(String((await broker.invoke(RequestCode.GET_BROKER_RUNTIME_INFO)).body)).table;

  it.each([0, 3])('have every runtime value in a format that they parse, after %i messages', async (count) => {
    broker = new BrokerFixture();
    await broker.start();
    for (let n = 0; n < count; n++) await broker.send('orders', 'x');
    if (count > 0) await broker.pull('orders', 0);
    const expected = RUNTIME_INFO.map(([key, format]) => [key, expect.stringMatching(format)]);
    expect(await runtimeInfo()).toMatchObject(Object.fromEntries(expected));
  });

  it('have the disk usage of a broker whose commit log directories do not exist yet', async () => {
    const disks = mkdtempSync(`${tmpdir()}/broker-disks-`);
    try {
      broker = new BrokerFixture({ storePathCommitLog: `${disks}/a,${disks}/b` });
      await broker.start();
      expect(await runtimeInfo()).toMatchObject({
        commitLogDiskRatio: expect.stringMatching(/^[01]\.\d+$/),
        commitLogDirCapacity: expect.stringMatching(/^Total : /),
      });
    } finally {
      rmSync(disks, { recursive: true });
    }
  });
});
