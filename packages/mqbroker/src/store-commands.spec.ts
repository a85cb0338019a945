import { chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { program } from './program';

const STORE_COMMANDS = ['checkpointMetadata', 'importMetadata', 'verifyStore'];

let directory: string;
let store: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'store-commands-'));
  store = join(directory, 'store');
  writeFileSync(join(directory, 'broker.conf'), `storePathRootDir=${store.replaceAll('\\', '/')}\n`);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

async function run(name: string): Promise<{ code: number; output: string }> {
  let output = '';
  const collect = (chunk: unknown): boolean => {
    output += String(chunk);
    return true;
  };
  const spies = [process.stdout, process.stderr].map((stream) =>
    jest.spyOn(stream, 'write').mockImplementation(collect),
  );
  const code = await program.subcommands!.get(name)!(['-c', join(directory, 'broker.conf')]);
  for (const spy of spies) spy.mockRestore();
  return { code, output };
}

it.each(STORE_COMMANDS)('%s fails on a missing store, and shows its path', async (name) => {
  const { code, output } = await run(name);
  expect(output).toContain(`store: ${store}\n`);
  expect(output).toMatch(/there is no store in .*\[STORE_NOT_FOUND\]/);
  expect([code, readdirSync(directory)]).toEqual([1, ['broker.conf']]);
});

// Windows has no root.
(process.geteuid === undefined ? describe.skip : describe)('a store of an ordinary user', () => {
  const runAs = (uid: number, name: string) => {
    jest.spyOn(process as { geteuid(): number }, 'geteuid').mockReturnValue(uid);
    return run(name);
  };
  function create(path: string): void {
    mkdirSync(path, { recursive: true });
    if (process.getuid?.() === 0) chownSync(path, 3000, 3000);
  }

  it.each([...STORE_COMMANDS, 'restore'])('is refused to root by %s, before anything is written', async (name) => {
    create(join(store, 'config'));
    const { code, output } = await runAs(0, name);
    expect(output).toMatch(/run: (runuser -u|setpriv --reuid) .*\[STORE_OF_ANOTHER_USER\]/);
    expect([code, readdirSync(store, { recursive: true })]).toEqual([1, ['config']]);
  });

  it("is not restored by root into that user's directory", async () => {
    create(directory);
    expect((await runAs(0, 'restore')).output).toContain('STORE_OF_ANOTHER_USER');
    expect(readdirSync(directory)).toEqual(['broker.conf']);
  });

  it('is open to any other user who may write it, as on a volume that belongs to a group', async () => {
    create(join(store, 'config'));
    expect(await runAs(4000, 'checkpointMetadata')).toEqual({ code: 0, output: `store: ${store}\nnothing to do\n` });
  });
});
