import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { DemoResult } from 'batonmq/internals';
import { javaProgram } from '../harness/client-programs';
import { reportMeasurements } from '../harness/measurements';
import { JavaBrokerOnStore } from '../harness/java-standalone';
import type { ProgramEvent } from '../harness/line-program';
import { removeTemporaryDirectory, temporaryDirectory } from '../harness/paths';
import { runCommand } from '../harness/run-command';
import { interopSuite } from '../support/interop-suite';

const CLI = join(dirname(require.resolve('batonmq/package.json')), 'dist', 'cli.js');
/** Opening a store in Java is slow, so by default only the last master's and one slave's are checked. */
const STORES = process.env['BATONMQ_E2E_LONG'] === '1' ? 3 : 2;
const QUEUES = 8;

interface QueueEvent {
  readonly queue: number;
  readonly min: number;
  readonly max: number;
  readonly read: number;
  readonly committed: number;
}

interopSuite('the Java broker 5.4.0 opens what `batonmq demo --keep` leaves', ['jdk', 'maven'], () => {
  let directory: string;
  let kept: string;
  let result: DemoResult;
  let start: Awaited<ReturnType<typeof javaProgram>>;

  beforeAll(async () => {
    directory = await temporaryDirectory('demo-keep');
    const demo = await runCommand(process.execPath, [CLI, 'demo', '--keep', '--json', '--failovers', '2'], {
      limitMs: 120_000,
      env: { ...process.env, TMPDIR: directory },
    });
    if (demo.code !== 0) throw new Error(`the demo ended with ${demo.code}:\n${demo.stderr.slice(-3000)}`);
    result = JSON.parse(demo.stdout.trim()) as DemoResult;
    kept = /^kept: (.+)$/m.exec(demo.stderr)?.[1] ?? '';
    const home = join(directory, 'client');
    mkdirSync(home);
    start = await javaProgram('client-5.4.0', home);
  });

  afterAll(() => removeTemporaryDirectory(directory));

  /** The brokers' stores by id, the last master's first, then those of slaves that were in sync to the end. */
  const stores = (): { role: string; inSync: boolean; store: string }[] => {
    const master = result.failovers.at(-1)?.elected;
    const all = ['1', '2', '3'].map((broker) => {
      const store = join(kept, 'broker-a', broker, 'store');
      // cluster#broker#id#check code
      const id = Number(readFileSync(join(store, 'brokerIdentity'), 'utf8').split('#')[2]);
      return { role: id === master ? 'master' : 'slave', inSync: result.inSync.includes(id), store };
    });
    return all.sort((a, b) => a.role.localeCompare(b.role) || Number(b.inSync) - Number(a.inSync));
  };

  const logEnds: number[] = [];

  const readThrough = async (store: string): Promise<ProgramEvent[]> => {
    const java = await JavaBrokerOnStore.open(store, `${store}-java`, {});
    logEnds.push(java.logEnd);
    const events: ProgramEvent[] = [];
    try {
      const args = { namesrv: java.namesrvAddress, group: 'demo-consumer', topic: 'DemoTopic', byId: 1 };
      const reader = start('TopicReader', args, (event) => events.push(event));
      try {
        await reader.first('done', 120_000);
        await reader.stop();
      } finally {
        reader.kill();
      }
    } finally {
      await java.kill();
    }
    return events;
  };

  it.each(Array.from({ length: STORES }, (_, index) => index))(
    'store %d: every message, by offset and by id, and the consumer offsets',
    async (index) => {
      expect(result.lost).toBe(0);
      const { role, inSync, store } = stores()[index] as ReturnType<typeof stores>[number];
      expect(role).toBe(index === 0 ? 'master' : 'slave');
      if (role === 'master') expect(inSync).toBe(true);
      const events = await readThrough(store);

      const messages = events.filter(({ event }) => event === 'message');
      const numbers = new Set(messages.map(({ body }) => Number(body)));
      // what was sent and not acknowledged may be there or not
      const missing = Array.from({ length: result.sent }, (_, n) => n).filter((n) => !numbers.has(n));
      // On a busy machine a slave may have left the SyncStateSet; then it need not have every message.
      const enough = numbers.size >= result.acknowledged || !inSync;
      expect({ enough, missing: enough ? [] : missing, logEnds }).toEqual({ enough: true, missing: [], logEnds });
      expect([...numbers].filter((n) => !Number.isInteger(n) || n < 0 || n >= result.sent)).toEqual([]);

      const queues = events.filter(({ event }) => event === 'queue') as unknown as QueueEvent[];
      expect(queues.length).toBe(QUEUES);
      for (const { min, max, read, committed } of queues) {
        expect({ min, read }).toEqual({ min: 0, read: max });
        // a slave copies the offsets every ten seconds
        if (role === 'master') expect(committed).toBe(max);
        else expect(committed).toBeLessThanOrEqual(max);
      }

      const found = events.filter(({ event }) => event === 'found');
      expect(found.length).toBeGreaterThanOrEqual(QUEUES);
      expect(found.filter(({ body, wanted }) => body !== wanted)).toEqual([]);
      const { acknowledged } = result;
      reportMeasurements('demo-keep-opens-in-java', { role, inSync, messages: messages.length, acknowledged });
    },
  );
});
