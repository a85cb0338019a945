import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { E2E_ROOT, withTemporaryDirectory } from './paths';
import { missingTools, type Tool } from './tools';

/** What `missingTools` reports when the first `command` on the PATH is this shell script. */
const missingWith = (tool: Tool, command: string, script: string) =>
  withTemporaryDirectory('tools', async (directory) => {
    writeFileSync(join(directory, command), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    jest.replaceProperty(process, 'env', { ...process.env, PATH: directory + delimiter + process.env['PATH'] });
    return missingTools([tool]);
  });

const python = readFileSync(join(E2E_ROOT, '../.python-version'), 'utf8').trim();

const hasShellTools = spawnSync('bash', ['-c', 'sort --version-sort /dev/null']).status === 0;

(hasShellTools ? describe : describe.skip)('the version of a toolchain (needs Bash and GNU sort)', () => {
  afterEach(() => jest.restoreAllMocks());

  it.each([
    ['go', 'go', 'go version go1.19.8 linux/amd64', 'Go in version 1.27 or later (found 1.19.8 on the PATH)'],
    ['cargo', 'cargo', 'cargo 1.99.0 (3acc79c0c)', 'Rust in version 1.100 or later (found 1.99.0 on the PATH)'],
    ['jdk', 'javac', 'javac 17.0.15', 'JDK in version 25 or later (found 17.0.15 on the PATH)'],
    ['maven', 'mvn', '\u001B[0mApache Maven 3.8.7', 'Maven in version 3.10 or later (found 3.8.7 on the PATH)'],
    ['python', 'python3', '3.9.2 (main)', `Python with venv in version ${python} or later (found 3.9.2 on the PATH)`],
  ] as const)('is reported with the required one if %s is too old', async (tool, command, output, message) => {
    expect(await missingWith(tool, command, `echo '${output}'`)).toEqual([message]);
  });

  it.each(['25', '25.0.3', '26-ea', '100.0.1'])('is accepted if it is the required one or later: %s', async (found) => {
    expect(await missingWith('jdk', 'javac', `echo javac ${found}`)).toEqual([]);
  });

  it('is none if the command fails', async () => {
    const missing = await missingWith('go', 'go', 'exit 127');
    expect(missing).toEqual(['Go in version 1.27 or later (found none on the PATH)']);
  });
});
