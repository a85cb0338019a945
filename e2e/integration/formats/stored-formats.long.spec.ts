// The guard of the broker's formats: docs/decisions/0042-format-version.md. `npx nx fixtures integration` writes the
// fixture.
import { join } from 'node:path';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { FEATURES } from './features';
import { readFixture, writeFixture } from './fixture-files';
import { outlineOf } from './outline';
import { StoredBroker, type Stored } from './stored-broker';

const directoryOf = (format: number, part: keyof Stored): string =>
  join(__dirname, 'fixtures', `format-${format}`, part);

const fixtureOf = (format: number): Stored => ({
  store: readFixture(directoryOf(format, 'store')),
  bucket: readFixture(directoryOf(format, 'bucket')),
});

async function writeEveryFormat(): Promise<Stored> {
  const broker = await StoredBroker.start();
  const { cluster } = broker;
  const features = Object.values(FEATURES);
  for (const feature of features) await feature.write?.(broker);
  await cluster.world.run(15_000);
  await broker.restart();
  await cluster.world.run(2000);
  for (const feature of features) await feature.writeLast?.(broker);
  return broker.kill();
}

it('writes the same files, records and fields as the fixture of its format version', async () => {
  const { store, bucket } = await writeEveryFormat();
  if (process.env['REWRITE'] === '1') {
    writeFixture(directoryOf(FORMAT_VERSION, 'store'), store);
    writeFixture(directoryOf(FORMAT_VERSION, 'bucket'), bucket);
  }
  const fixture = fixtureOf(FORMAT_VERSION);
  expect(outlineOf(store)).toEqual(outlineOf(fixture.store));
  expect(outlineOf(bucket)).toEqual(outlineOf(fixture.bucket));
});

describe.each(Array.from({ length: FORMAT_VERSION }, (_, at) => at + 1))('the store of format %i', (format) => {
  const features = Object.entries(FEATURES);
  let broker: StoredBroker;
  beforeAll(async () => {
    broker = await StoredBroker.start(fixtureOf(format));
  });

  // A broker rebuilds many of its files if it cannot read them, so the contents alone would not show a change.
  it('opens without a warning', () => {
    const warnings = broker.cluster.world.trace.filter((line) => / broker-1 warn /.test(line));
    // The new controller does not know the broker until it has adopted the group.
    expect(warnings).toEqual([expect.stringContaining('cannot register at the controller')]);
  });

  it.each(features)('has %s', async (_name, feature) => feature.check?.(broker));

  it('delivers what was pending, once', async () => {
    await broker.cluster.world.run(80_000);
    for (const [, feature] of features) await feature.checkLater?.(broker);
  });

  it('can be restored from its bucket', async () => {
    await broker.restoreFrom(fixtureOf(format).bucket);
    expect(await broker.pull('Orders')).toEqual(['one', 'two', 'three']);
    expect(broker.core.offsets.query('Orders', 'billing', 0)).toBe(2);
  });
});
