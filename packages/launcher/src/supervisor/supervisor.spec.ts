import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { freePorts, silentLog } from '@batonmq/host';
import { PassedSockets } from '@batonmq/host/internals';
import { Supervisor } from './supervisor';

/** A supervised child that writes its process id to each connection and closes it on any input. */
const CHILD = `
process.on('message', ({ id }, socket) => {
  if (socket === undefined) return;
  if (id === undefined) return socket.resetAndDestroy();
  process.send({ took: id });
  socket.on('error', () => {}).on('close', () => process.send({ closed: id })).on('data', () => socket.destroy());
  socket.write(String(process.pid));
});
for (const port of process.env.BATONMQ_SUPERVISED_PORTS.split(',')) process.send({ listening: Number(port) });
process.send('ready');
`;

describe('the supervisor', () => {
  const directory = mkdtempSync(`${tmpdir()}/supervisor-spec-`);
  const program = `${directory}/child.cjs`;
  beforeAll(() => writeFileSync(program, CHILD));
  afterAll(() => rmSync(directory, { recursive: true }));

  async function started(served: (byChild: boolean) => void = () => {}): Promise<[Supervisor, () => Promise<Caller>]> {
    const [port = 0] = await freePorts(1);
    const options = { host: '127.0.0.1', ports: [port], program, args: [] };
    const supervisor = new Supervisor(silentLog, options, new PassedSockets([port]), served);
    await supervisor.start();
    return [supervisor, () => call(port)];
  }

  // After a normal close, Java clients before 5.0 wait 3 s for their response.
  it('resets connections and restarts the child when it is killed', async () => {
    const served: boolean[] = [];
    let back = (): void => {};
    const [supervisor, caller] = await started((byChild) => {
      served.push(byChild);
      if (byChild) back();
    });
    try {
      const { pid, ended } = await caller();
      const again = new Promise<void>((resolve) => {
        back = resolve;
      });
      process.kill(pid, 'SIGKILL');
      expect(await ended).toMatchObject({ code: 'ECONNRESET' });
      await again;
      expect((await caller()).pid).not.toBe(pid);
      expect(served).toEqual([true, false, true]);
    } finally {
      await supervisor.stop();
    }
  });

  it('tries again if a restart fails to create a process', async () => {
    const [port = 0] = await freePorts(1);
    const args: string[] = [];
    const log = { ...silentLog, error: (fields: object) => void ('error' in fields && args.pop()) };
    let onServing = (): void => {};
    const options = { host: '127.0.0.1', ports: [port], program, args };
    const supervisor = new Supervisor(log, options, new PassedSockets([port]), (byChild) => byChild && onServing());
    await supervisor.start();
    try {
      const { pid } = await call(port);
      // This makes `fork` throw, as a lack of memory does.
      args.push('\0');
      await new Promise<void>((resolve) => {
        onServing = resolve;
        process.kill(pid, 'SIGKILL');
      });
      expect(args).toEqual([]);
      expect((await call(port)).pid).not.toBe(pid);
    } finally {
      await supervisor.stop();
    }
  });

  it('releases sockets that the child closes', async () => {
    const [supervisor, caller] = await started();
    try {
      const { socket, ended } = await caller();
      socket.write('go away');
      await ended;
    } finally {
      await supervisor.stop();
    }
  });
});

interface Caller {
  readonly socket: Socket;
  /** Id of the process that accepted the connection. */
  readonly pid: number;
  /** Resolves with the error, if there was one. */
  readonly ended: Promise<unknown>;
}

async function call(port: number): Promise<Caller> {
  const socket = connect(port, '127.0.0.1');
  const ended = once(socket, 'end').catch((error: unknown) => error);
  const [bytes] = (await once(socket, 'data')) as [Buffer];
  return { socket, pid: Number(bytes), ended };
}
