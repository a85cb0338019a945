// The guard of the broker's formats: docs/decisions/0042-format-version.md. `npx nx fixtures integration` writes the
// fixture.
import { join } from 'node:path';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { FEATURES } from './features';
import { fixtureDirectory, fixtureNames, readFixture, writeNewFixture } from './fixture-files';
import { outlineOf } from './outline';
import { StoredBroker, type Stored } from './stored-broker';

const NEWEST = `format-${FORMAT_VERSION}`;
const directoryOf = (name: string, part: keyof Stored): string => join(fixtureDirectory(name), part);

function fixtureOf(name: string): Stored {
  const store = readFixture(directoryOf(name, 'store'));
  // The upgrade step that CHANGELOG.md gives for this build.
  if (name === 'format-1-2fa818a7') {
    for (const path of store.keys()) if (path.startsWith('checksums/')) store.delete(path);
  }
  return { store, bucket: readFixture(directoryOf(name, 'bucket')) };
}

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
    writeNewFixture(directoryOf(NEWEST, 'store'), store);
    writeNewFixture(directoryOf(NEWEST, 'bucket'), bucket);
  }
  const fixture = fixtureOf(NEWEST);
  expect(outlineOf(store)).toEqual(outlineOf(fixture.store));
  expect(outlineOf(bucket)).toEqual(outlineOf(fixture.bucket));
});

describe.each(fixtureNames(/^format-\d+(-[\da-f]{8})?$/))('the store %s', (name) => {
  const features = Object.entries(FEATURES);
  let broker: StoredBroker;
  beforeAll(async () => {
    broker = await StoredBroker.start(fixtureOf(name));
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
    await broker.restoreFrom(fixtureOf(name).bucket);
    expect(await broker.pull('Orders')).toEqual(['one', 'two', 'three']);
    expect(broker.core.offsets.query('Orders', 'billing', 0)).toBe(2);
  });
});
