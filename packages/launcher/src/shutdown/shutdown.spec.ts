import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shutDown } from './shutdown';

/** Fails the first `/isSafeToStop` check, and stays ready for one more probe after SIGTERM. */
const PROGRAM = `
let asked = 0, stopping = false;
const server = require('node:http').createServer(({ url }, answer) => {
  process.stdout.write(url + (stopping ? ' stopping' : '') + '\\n');
  answer.writeHead(url === '/isSafeToStop' ? (++asked > 1 ? 200 : 503) : stopping ? 503 : 200).end('no replica in sync');
  if (stopping) answer.on('close', () => process.exit(0));
});
server.listen(0, '127.0.0.1', () => process.stdout.write(server.address().port + '\\n'));
process.on('SIGTERM', () => (stopping = true));
`;

describe('mqshutdown', () => {
  const directory = mkdtempSync(join(tmpdir(), 'shutdown-spec-'));
  /** A unique program name. */
  const name = `mq${process.pid}`;
  let child: ChildProcess | undefined;

  afterAll(() => {
    child?.kill('SIGKILL');
    rmSync(directory, { recursive: true });
  });

  it('waits until stopping is safe, then until the program is not ready', async () => {
    writeFileSync(join(directory, name), PROGRAM);
    child = spawn(process.execPath, [join(directory, name)], { stdio: ['ignore', 'pipe', 'inherit'] });
    let said = '';
    child.stdout?.on('data', (bytes: Buffer) => {
      said += bytes.toString();
    });
    await once(child.stdout!, 'data');
    const lines: string[] = [];
    const options = { operatorPort: Number.parseInt(said), timeoutMs: 60_000 };
    expect(await shutDown(name, options, (line) => lines.push(line))).toBe(0);
    expect(lines.map((line) => line.replace(/\d+/g, 'N'))).toEqual([
      'The mqN(N) is running...',
      'Send shutdown request to mqN(N) OK',
      'mqN stopped serving',
    ]);
    if (child.exitCode === null) await once(child, 'exit');
    expect(said.split('\n').slice(1, 3)).toEqual(['/isSafeToStop', '/isSafeToStop']);
  });

  it('sends no signal with waitOnly, and fails if stopping does not become safe', async () => {
    writeFileSync(join(directory, name), PROGRAM);
    child = spawn(process.execPath, [join(directory, name)], { stdio: ['ignore', 'pipe', 'inherit'] });
    const operatorPort = Number.parseInt(String(await once(child.stdout!, 'data')));
    const wait = (timeoutMs: number) => shutDown(name, { operatorPort, timeoutMs, waitOnly: true }, () => {});
    expect(await wait(0)).toBe(1);
    expect(await wait(60_000)).toBe(0);
    expect((await fetch(`http://127.0.0.1:${operatorPort}/readyz`)).status).toBe(200);
    child.kill('SIGKILL');
    await once(child, 'exit');
  });

  it('reports if the program is not running', async () => {
    const lines: string[] = [];
    expect(await shutDown(name, { operatorPort: undefined, timeoutMs: 0 }, (line) => lines.push(line))).toBe(1);
    expect(lines).toEqual([`No ${name} running.`]);
  });
});
