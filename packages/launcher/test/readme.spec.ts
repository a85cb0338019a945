import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from '@swc/core';

describe('the example of the README', () => {
  it('starts, reports ready and exits on a signal', async () => {
    const text = readFileSync(join(__dirname, '../README.md'), 'utf8');
    const [, source] = /```ts\n([\s\S]*?)```/.exec(text) ?? [];
    const { code } = transformSync(source ?? '', {
      jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
      module: { type: 'commonjs' },
    });
    const module = { exports: {} as { main?: (argv: string[]) => Promise<number> } };
    const load = (name: string): unknown => jest.requireActual(name === '@batonmq/launcher' ? '../src' : name);
    new Function('module', 'exports', 'require', code)(module, module.exports, load);

    const directory = mkdtempSync(`${tmpdir()}/launcher-readme-`);
    writeFileSync(`${directory}/greeter.conf`, 'greeting = good day\n');
    // Do not write to Jest's IPC channel.
    Object.defineProperty(process, 'channel', { value: undefined, configurable: true });
    Object.defineProperty(process, 'send', { value: undefined, configurable: true });
    const said: string[] = [];
    const written = jest.spyOn(process.stdout, 'write').mockImplementation((chunk) => {
      said.push(String(chunk).trim());
      if (String(chunk).startsWith('greeter says')) process.emit('SIGTERM', 'SIGTERM');
      return true;
    });
    try {
      const exitCode = await module.exports.main?.(['node', 'greeter', '-c', `${directory}/greeter.conf`]);
      expect(exitCode).toBe(0);
      expect(said).toContain('greeter says: good day');
    } finally {
      written.mockRestore();
      rmSync(directory, { recursive: true });
    }
  });
});
