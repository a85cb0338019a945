// A send waits for the longest step of any replica, so background work must come in small steps. Computing takes no
// time in the simulator, so the work of each event-loop tick is counted instead.
import type { Host } from '@batonmq/host';
import { nodeChecksums } from '@batonmq/host/internals';
import { SimulatedCluster } from '@batonmq/testing';
import { KIB, MIB, after } from './cost-meter';

/** Each of these takes about 2 ms. */
const MAX_CHECKSUMS = 1000;
const MAX_CHECKSUMMED_BYTES = 300 * KIB;
const SCRUB_BYTES_PER_SECOND = 4 * MIB;
const LOG_BYTES = 4 * MIB;

/** The most work that one tick of a process has done. */
class TickMeter {
  readonly most = { checksums: 0, bytes: 0 };
  totalBytes = 0;
  private tick: typeof this.most | undefined;

  constructor(private readonly host: Host) {
    after(host.checksums, 'crc32', (_, bytes) => this.count(bytes.length));
  }

  private beginTick(): typeof this.most {
    this.tick = { checksums: 0, bytes: 0 };
    this.host.timers.endOfTick(() => {
      this.tick = undefined;
    });
    return this.tick;
  }

  private count(bytes: number): void {
    const tick = this.tick ?? this.beginTick();
    tick.checksums++;
    tick.bytes += bytes;
    this.totalBytes += bytes;
    this.most.checksums = Math.max(this.most.checksums, tick.checksums);
    this.most.bytes = Math.max(this.most.bytes, tick.bytes);
  }
}

it.each([100, 4 * KIB])('the scrubber verifies bodies of %i B in small steps, at its full rate', async (bodyBytes) => {
  const brokerProperties = { mappedFileSizeCommitLog: String(64 * MIB), messageIndexEnable: 'false' };
  const checksums = { ...nodeChecksums };
  const cluster = new SimulatedCluster({
    seed: 1,
    brokers: 1,
    controllers: 1,
    pace: 'default',
    checksums,
    brokerProperties,
  });
  await cluster.start();
  const { store, core } = cluster.brokers[0]!.service!;
  const message = {
    topic: 'Orders',
    queueId: 0,
    flag: 0,
    sysFlag: 0,
    bornTimestamp: 0,
    bornHost: { host: '127.0.0.1', port: 0 },
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    body: Buffer.alloc(bodyBytes, 'x'),
    properties: '',
  };
  while (store.log.maxOffset() < LOG_BYTES) store.put(message);
  await cluster.world.run(5000);

  const meter = new TickMeter(core.host);
  await cluster.until('the scrubber has begun', 120_000, () => meter.totalBytes > 64 * KIB);
  await cluster.world.run((1000 * LOG_BYTES) / SCRUB_BYTES_PER_SECOND);
  expect(meter.totalBytes).toBeGreaterThan(LOG_BYTES);
  expect(meter.most.checksums).toBeLessThan(MAX_CHECKSUMS);
  expect(meter.most.bytes).toBeLessThan(MAX_CHECKSUMMED_BYTES);
});
