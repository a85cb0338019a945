import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { RemotingServer } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { Broker, delayLevels } from '../src';

const PORT = 10911;
const TABLE = '/store/config/topics.json';

describe('a broker that fails to start leaves nothing locked', () => {
  const world = new World({ seed: 1 });
  const make = (host: Host): Broker => {
    const keys = { storePathRootDir: '/store', listenPort: String(PORT), mappedFileSizeCommitLog: '16384' };
    const { values } = readConfig([brokerConfig, remotingServerConfig], new Map(Object.entries(keys)), 'the spec');
    return new Broker(host, values, [delayLevels]);
  };
  const outcomeOf = async (work: Promise<void>): Promise<string> => {
    let outcome = '';
    work.then(
      () => {
        outcome = 'done';
      },
      (error: { code: string }) => {
        outcome = error.code;
      },
    );
    await world.run(60_000, () => outcome !== '');
    return outcome;
  };
  /** The fault, the expected error, and the cleanup. */
  const cases: [string, string, (host: Host) => Promise<() => Promise<void>>][] = [
    [
      'a port that is taken',
      'ADDRESS_IN_USE',
      async (host) => {
        const other = new RemotingServer(host, { host: '0.0.0.0', port: PORT });
        await outcomeOf(other.start());
        return () => other.stop();
      },
    ],
    [
      'a table that cannot be read',
      'METADATA_UNREADABLE',
      async ({ files }) => {
        files.makeDirs('/store/config');
        files.replace(TABLE, '{torn');
        return async () => files.remove(TABLE);
      },
    ],
  ];

  it.each(cases)('because of %s', async (name, code, obstruct) => {
    const host = world.machine(name).boot();
    const clear = await obstruct(host);
    expect(await outcomeOf(make(host).start())).toBe(code);
    expect(await outcomeOf(clear())).toBe('done');
    const next = make(host);
    expect(await outcomeOf(next.start())).toBe('done');
    expect(await outcomeOf(next.stop())).toBe('done');
  });
});
