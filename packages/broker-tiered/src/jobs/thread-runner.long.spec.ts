import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TieredSettings } from '../keys';
import type { JobRunner } from './jobs';
import type * as ThreadRunnerModule from './thread-runner';

/** A thread can only run compiled code. */
const BUILT = join(__dirname, '../../dist/jobs/thread-runner.js');

const STORE = `
const failure = (code) => Object.assign(new Error('on purpose'), { code });
exports.broken = async () => { throw failure('PACKAGE_MISSING'); };
exports.open = async () => {
  const objects = new Map();
  return {
    async put(key, bytes) { objects.set(key, Buffer.from(bytes)); },
    async get(key, extent, signal) {
      if (key === 'denied') throw failure('TIERED_DENIED');
      if (key === 'crash') return new Promise(() => setImmediate(() => { throw failure(); }));
      if (key === 'hung') return new Promise((_, reject) => signal.addEventListener('abort', () => reject(failure())));
      return objects.has(key) ? Buffer.from(objects.get(key)) : undefined;
    },
  };
};`;

(existsSync(BUILT) ? describe : describe.skip)('the job thread (needs npm run build)', () => {
  const directory = mkdtempSync(join(tmpdir(), 'job-thread-'));
  const { signal } = new AbortController();
  let runner: JobRunner;

  function start(name: string): Promise<JobRunner> {
    writeFileSync(join(directory, 'store.cjs'), STORE);
    const { ThreadRunner } = jest.requireActual<typeof ThreadRunnerModule>(BUILT);
    return ThreadRunner.start({ source: [join(directory, 'store.cjs'), name], settings: {} as TieredSettings });
  }

  beforeAll(async () => {
    runner = await start('open');
  });
  afterAll(() => {
    runner.close();
    rmSync(directory, { recursive: true });
  });

  it('moves a buffer that owns its memory, and copies a part of a larger one', async () => {
    const whole = Buffer.alloc(100_000, 'a');
    const shared = Buffer.alloc(100_000, 'b');
    const { bytes } = await runner.run('put', { key: 'whole', bytes: whole }, signal);
    await runner.run('put', { key: 'part', bytes: shared.subarray(10, 13) }, signal);
    expect([whole.length, shared.length]).toEqual([0, 100_000]);
    expect(await runner.run('matches', { key: 'whole', bytes }, signal)).toEqual({ isEqual: true, size: 100_000 });
    expect(String((await runner.run('get', { key: 'part' }, signal)).bytes)).toBe('bbb');
    expect((await runner.run('get', { key: 'missing' }, signal)).bytes).toBeUndefined();
  });

  it('keeps the codes of errors', async () => {
    await expect(runner.run('get', { key: 'denied' }, signal)).rejects.toMatchObject({ code: 'TIERED_DENIED' });
    await expect(start('broken')).rejects.toMatchObject({ code: 'PACKAGE_MISSING' });
  });

  it('passes on an abort', async () => {
    const controller = new AbortController();
    const hung = runner.run('get', { key: 'hung' }, controller.signal);
    await runner.run('get', { key: 'missing' }, signal);
    controller.abort();
    await expect(hung).rejects.toMatchObject({ code: 'TIERED_UNAVAILABLE' });
  });

  it('fails its jobs when it crashes, and is replaced', async () => {
    const results = await Promise.allSettled(['hung', 'crash'].map((key) => runner.run('get', { key }, signal)));
    const reason = { code: 'TIERED_UNAVAILABLE', message: expect.stringMatching(/has exited: .*on purpose/) };
    expect(results).toMatchObject([{ reason }, { reason }]);
    expect(await runner.run('get', { key: 'missing' }, signal)).toEqual({});
  });
});
