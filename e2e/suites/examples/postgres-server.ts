import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';
import { eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';

const LIMIT_MS = 30_000;
/** PostgreSQL refuses to run as root. */
const IS_ROOT = process.getuid?.() === 0;

/** A PostgreSQL server on loopback, with its data in a temporary directory. */
export class PostgresServer {
  private server: TestProcess | undefined;

  private constructor(
    private readonly directory: string,
    private readonly port: number,
  ) {}

  static async create(): Promise<PostgresServer> {
    const postgres = new PostgresServer(await temporaryDirectory('postgres'), await freePorts());
    if (IS_ROOT) execFileSync('chown', ['postgres', postgres.directory]);
    const init = postgres.run(
      'initdb',
      '--username=postgres',
      '--auth=trust',
      '--encoding=UTF8',
      '--no-locale',
      '--no-sync',
    );
    if ((await init.closed) !== 0) throw new Error(`initdb failed: ${init.output}`);
    return postgres;
  }

  /** What `pg` and `psql` need to connect. */
  get variables(): Record<string, string> {
    return { PGHOST: '127.0.0.1', PGPORT: String(this.port), PGUSER: 'postgres', PGDATABASE: 'postgres' };
  }

  /** Resolves when the server accepts connections, which after a crash is when it has recovered. */
  async start(): Promise<void> {
    const settings = ['--listen_addresses=127.0.0.1', '--unix_socket_directories=', '--track_commit_timestamp=on'];
    this.server = this.run('postgres', `--port=${this.port}`, ...settings);
    await eventually(LIMIT_MS, 'PostgreSQL accepts connections', () => this.query('SELECT 1'));
  }

  /** Starts a PgBouncer with transaction pooling in front of it. The caller kills the process. */
  async startPooler(): Promise<{ pooler: TestProcess; port: number }> {
    const port = await freePorts();
    const settings = [
      '[databases]',
      `postgres = host=127.0.0.1 port=${this.port} user=postgres`,
      '[pgbouncer]',
      'listen_addr = 127.0.0.1',
      `listen_port = ${port}`,
      'unix_socket_dir =',
      'auth_type = any',
      'pool_mode = transaction',
    ];
    writeFileSync(join(this.directory, 'pgbouncer.ini'), settings.join('\n'), { mode: 0o644 });
    const pooler = this.runUnprivileged('pgbouncer', 'pgbouncer.ini');
    await eventually(LIMIT_MS, 'PgBouncer is up', async () => pooler.output.includes('process up'));
    return { pooler, port };
  }

  /** Ends the server's processes without a checkpoint. Unlike SIGKILL, SIGQUIT leaves no shared memory behind. */
  async crash(): Promise<void> {
    await this.server?.kill('SIGQUIT');
  }

  async remove(): Promise<void> {
    await this.crash();
    await removeTemporaryDirectory(this.directory);
  }

  async connect(): Promise<Client> {
    const client = new Client({ host: '127.0.0.1', port: this.port, user: 'postgres', database: 'postgres' });
    // A crash also fails the client's queries.
    client.on('error', () => {});
    await client.connect();
    return client;
  }

  /** Runs a statement on a connection of its own. */
  async query<Row extends object>(text: string, values: unknown[] = []): Promise<Row[]> {
    const client = await this.connect();
    const { rows } = await client.query<Row>(text, values).finally(() => client.end());
    return rows;
  }

  private run(program: string, ...args: string[]): TestProcess {
    const path = join(execFileSync('pg_config', ['--bindir'], { encoding: 'utf8' }).trim(), program);
    return this.runUnprivileged(path, '-D', join(this.directory, 'data'), ...args);
  }

  private runUnprivileged(...command: string[]): TestProcess {
    const user = IS_ROOT ? ['--reuid=postgres', '--regid=postgres', '--clear-groups'] : [];
    return new TestProcess(['setpriv', ...user, '--pdeathsig=QUIT', ...command], { cwd: this.directory });
  }
}
