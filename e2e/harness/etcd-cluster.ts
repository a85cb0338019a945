import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { createCertificate } from './certificates';
import { eventually } from './deadline';
import { mustRun } from './run-command';
import { TestProcess } from './test-process';

const LIMIT_MS = 30_000;

/** One etcd process. It keeps its data across restarts. */
export class EtcdMember {
  private child: TestProcess | undefined;

  constructor(
    readonly url: string,
    private readonly logFile: string,
    private readonly flags: readonly string[],
  ) {}

  get pid(): number | undefined {
    return this.child?.pid;
  }

  start(): void {
    this.child = new TestProcess(['etcd', ...this.flags], { logFile: this.logFile });
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.child?.signal(signal);
  }

  async kill(): Promise<void> {
    await this.child?.kill();
  }
}

export interface EtcdClusterOptions {
  /** Requires TLS with client certificates; the files are `authority`, `server` and `client` in the directory. */
  readonly tls?: boolean;
  readonly flags?: readonly string[];
}

/** A three-member etcd on loopback. */
export class EtcdCluster {
  /** `user:password` for `etcdctl`, once authentication is enabled. */
  user: string | undefined;

  private constructor(
    readonly members: readonly EtcdMember[],
    /** The keys that put a controller on this cluster. */
    readonly keys: Readonly<Record<string, string>>,
    private readonly tlsFlags: readonly string[],
  ) {}

  static async start(directory: string, { tls = false, flags = [] }: EtcdClusterOptions = {}): Promise<EtcdCluster> {
    mkdirSync(directory, { recursive: true });
    const file = (name: string): string => join(directory, name);
    const ca = file('authority.crt');
    const cert = file('client.crt');
    const key = file('client.key');
    if (tls) {
      createCertificate(directory, 'authority');
      createCertificate(directory, 'server', 'authority', 'IP:127.0.0.1');
      createCertificate(directory, 'client', 'authority');
    }
    const serverTls = [`--cert-file=${file('server.crt')}`, `--key-file=${file('server.key')}`];
    const ports = await freePorts(6);
    const peerUrls = ports.slice(3).map((port) => `http://127.0.0.1:${port}`);
    const members = peerUrls.map((peerUrl, at) => {
      const url = `${tls ? 'https' : 'http'}://127.0.0.1:${ports[at]}`;
      return new EtcdMember(url, file(`e${at}.log`), [
        `--name=e${at}`,
        `--data-dir=${file(`e${at}`)}`,
        `--listen-client-urls=${url}`,
        `--advertise-client-urls=${url}`,
        `--listen-peer-urls=${peerUrl}`,
        `--initial-advertise-peer-urls=${peerUrl}`,
        `--initial-cluster=${peerUrls.map((one, number) => `e${number}=${one}`).join()}`,
        ...(tls ? [...serverTls, `--trusted-ca-file=${ca}`, '--client-cert-auth'] : []),
        ...flags,
      ]);
    });
    const keys = {
      controllerConsensus: 'etcd',
      controllerEtcdEndpoints: members.map(({ url }) => url).join(';'),
      ...(tls && { controllerEtcdTrustCertPath: ca, controllerEtcdCertPath: cert, controllerEtcdKeyPath: key }),
    };
    const cluster = new EtcdCluster(members, keys, tls ? [`--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`] : []);
    for (const member of members) member.start();
    try {
      await cluster.leader();
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  /** Runs `etcdctl`. @returns its standard output */
  ctl(...args: string[]): Promise<string> {
    const endpoints = `--endpoints=${this.members.map(({ url }) => url).join()}`;
    const user = this.user === undefined ? [] : [`--user=${this.user}`];
    const timeouts = ['--dial-timeout=30s', '--command-timeout=30s'];
    return mustRun('etcdctl', [endpoints, ...timeouts, ...this.tlsFlags, ...user, ...args], { limitMs: LIMIT_MS });
  }

  /** Waits until all members respond and one leads. */
  leader(): Promise<EtcdMember> {
    return eventually(LIMIT_MS, 'etcd has a leader', async () => {
      const rows = (await this.ctl('endpoint', 'status')).split('\n').map((line) => line.split(', '));
      const [url] = rows.find((row) => row.includes('true')) ?? [];
      return this.members.find((member) => member.url === url);
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }
}
