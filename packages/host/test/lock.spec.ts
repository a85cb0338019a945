import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { nodeHost, silentLog } from '../src';

const { files } = nodeHost(silentLog);
// The Java holder needs a compiler. A JRE has none, and JDK 8 rejects this flag.
const hasJava = spawnSync('javac', ['--version']).status === 0;
if (!hasJava) process.stderr.write('there is no JDK 11 or later: the lock is not tested against Java\n');
let directory = '';
let path = '';
const children: ChildProcess[] = [];
const classes = fs.mkdtempSync(join(tmpdir(), 'lock-classes-'));

// Running the source file would compile it for each holder. Optimizing the compiler costs more than it saves here.
beforeAll(() => {
  if (hasJava) {
    execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', '-d', classes, join(__dirname, 'data/HoldLock.java')]);
  }
});

afterAll(() => fs.rmSync(classes, { recursive: true }));

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'lock-'));
  path = join(directory, 'lock');
});

afterEach(async () => {
  for (const child of children.splice(0)) await ended(child, 'SIGKILL');
  fs.rmSync(directory, { recursive: true });
});

const HOLDERS: Record<string, string[]> = {
  'another process of this package': [process.execPath, join(__dirname, 'data/hold-lock.cjs')],
  'a Java process': ['java', '-cp', classes, 'HoldLock'],
};

for (const [who, command] of Object.entries(HOLDERS)) {
  (who.includes('Java') && !hasJava ? describe.skip : describe)(who, () => {
    it('excludes this process until it exits', async () => {
      const holder = await hold(command);
      expect(holder.said).toBe('held');
      await expect(files.lock(path)).rejects.toMatchObject({
        code: 'FILE_LOCKED',
        hint: expect.stringContaining(directory),
      });
      await ended(holder.child, 'SIGKILL');
      const lock = await files.lock(path);
      await lock.release();
    });

    it('is excluded until this process releases the lock, despite repeated local attempts', async () => {
      const lock = await files.lock(path);
      await expect(files.lock(path)).rejects.toMatchObject({ code: 'FILE_LOCKED' });
      const rejected = await hold(command);
      expect(rejected.said).toBe('FILE_LOCKED');
      await lock.release();
      const holder = await hold(command);
      expect(holder.said).toBe('held');
    });
  });
}

it('keeps the lock when a worker thread is rejected it', async () => {
  const script = join(__dirname, 'data/hold-lock.cjs');
  const lock = await files.lock(path);
  const worker = new Worker(script, { argv: [path], stdin: true, stdout: true });
  expect(String(await once(worker.stdout, 'data')).trim()).toBe('FILE_LOCKED');
  await worker.terminate();
  expect((await hold([process.execPath, script])).said).toBe('FILE_LOCKED');
  await lock.release();
});

it.each([
  ['CURRENT', 'empty'],
  ['threads/CURRENT', 'empty'],
  ['threads/MANIFEST-000002', 'missing'],
  ['LOCK', 'a directory'],
  ['', 'empty'],
])('names the directory to delete if its "%s" is %s', async (name, damage) => {
  await (await files.lock(path)).release();
  const holder = join(directory, '.lock.holder');
  const damaged = join(holder, name);
  fs.rmSync(damaged, { recursive: true });
  if (damage === 'empty') fs.writeFileSync(damaged, '');
  if (damage === 'a directory') fs.mkdirSync(damaged);

  const hint = expect.stringContaining(`delete ${holder} `);
  await expect(files.lock(path)).rejects.toMatchObject({ code: 'FILE_IO', hint });
  fs.rmSync(holder, { recursive: true });
  await (await files.lock(path)).release();
});

it('reports why a lock cannot be acquired', async () => {
  fs.writeFileSync(join(directory, 'file'), '');
  await expect(files.lock(join(directory, 'file', 'lock'))).rejects.toMatchObject({ code: 'FILE_IO' });
});

/** Starts a holder. @returns its first line */
async function hold(command: string[]): Promise<{ child: ChildProcess; said: string }> {
  const [program, ...rest] = command as [string, ...string[]];
  const child = spawn(program, [...rest, path], { stdio: ['pipe', 'pipe', 'inherit'] });
  children.push(child);
  const said = await new Promise<string>((resolve, reject) => {
    let text = '';
    child.stdout.on('data', (bytes: Buffer) => {
      text += bytes.toString();
      if (text.includes('\n')) resolve(text.trim());
    });
    child.on('error', reject);
    child.on('close', (code) => reject(new Error(`the holder ended with ${code}`)));
  });
  return { child, said };
}

function ended(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  return new Promise((resolve) => {
    child.on('close', () => resolve());
    child.kill(signal);
  });
}
