import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../../harness/deadline';
import { compiledPrograms, javaFlags } from '../../../../harness/java-programs';
import { LineProgram, type ProgramEvent } from '../../../../harness/line-program';
import { SHOP_PASSWORD, type Release } from './release';

const LIMIT_MS = 30_000;
/** Between a producer's sends; a client has three. The traffic must leave two cores enough time to start pods. */
const PAUSE_MS = 750;
const FURTHER_SENDS = 9;
const CLIENTS = {
  remoting: { artifacts: 'client-5.5.1', program: 'RemotingStreams' },
  grpc: { artifacts: 'grpc-client-5.2.2', program: 'GrpcStreams' },
} as const;

/** Java's producers and push consumers of one protocol, with default settings. They always sign as the user `shop`. */
export class Traffic {
  readonly topic: string;
  private readonly acknowledged: string[] = [];
  private readonly received = new Set<string>();
  private readonly failures: string[] = [];
  private sendsSinceFailure = 0;
  private program!: LineProgram;

  constructor(
    private readonly release: Release,
    readonly protocol: keyof typeof CLIENTS,
  ) {
    this.topic = `orders-${protocol}-ordinary`;
  }

  async createTopic(): Promise<void> {
    await this.release.shell(`mqadmin updateTopic -c DefaultCluster -t ${this.topic} -r 3 -w 3`);
  }

  /** @param directory for the client's files @param flags of the JVM */
  async start(directory: string, flags: readonly string[]): Promise<void> {
    const { release, protocol } = this;
    const { artifacts, program } = CLIENTS[protocol];
    await this.createTopic();
    // A node does not use the cluster's DNS.
    const hosts = join(directory, `${protocol}.hosts`);
    const address = await release.shell("kubectl get service shop-proxy -o jsonpath='{.spec.clusterIP}'");
    writeFileSync(hosts, `${address} shop-proxy shop-proxy.${release.namespace}.svc\n`);
    const jvm = [
      ...javaFlags(join(directory, protocol)),
      ...flags,
      `-Dstreams.pauseMs=${PAUSE_MS}`,
      `-Djdk.net.hosts.file=${hosts}`,
    ];
    const main = ['-cp', await compiledPrograms(artifacts), `batonmq.e2e.${program}`];
    const args = ['address=shop-proxy:8080', `prefix=orders-${protocol}`, 'kinds=ordinary'];
    const user = ['accessKey=shop', `secretKey=${SHOP_PASSWORD}`];
    this.program = new LineProgram({
      name: `the ${protocol} client`,
      ...release.cluster.onNode(['java', ...jvm, ...main, ...args, ...user]),
      onEvent: (event) => this.record(event),
    });
    await this.program.first('ready', LIMIT_MS);
  }

  /** Waits for an unbroken series of further acknowledged sends. @returns the failed sends since the previous call */
  async takeFailures(): Promise<string[]> {
    this.sendsSinceFailure = 0;
    await this.until('sends', () => {
      if (this.sendsSinceFailure < FURTHER_SENDS) throw new Error(this.failures.at(-1) ?? 'no send has failed');
    });
    return this.failures.splice(0);
  }

  /**
   * Stops the client.
   * @returns the number of acknowledged messages
   * @throws Error if one of them was not delivered, or if the masters no longer have it
   */
  async finish(): Promise<number> {
    try {
      await this.program.invoke('', 'quiet', LIMIT_MS);
      await this.until('receives everything', () => this.requireAll(this.received, 'delivered'));
      const readAll = `mqadmin consumeMessage -t ${this.topic} -c 1000000`;
      const stored = await this.release.shell(`${readAll} | grep -o 'ordinary [0-9]* [0-9]*'`);
      this.requireAll(new Set(stored.split('\n')), 'stored');
      return this.acknowledged.length;
    } finally {
      await this.program.stop();
    }
  }

  private requireAll(found: ReadonlySet<string>, what: string): void {
    const missing = this.acknowledged.filter((body) => !found.has(body));
    if (missing.length > 0) throw new Error(`${missing.length} are not ${what}: ${missing.slice(0, 10).join(', ')}`);
  }

  private async until(what: string, check: () => void): Promise<void> {
    const passes = (): true => {
      check();
      return true;
    };
    await this.program.whileRunning(eventually(LIMIT_MS, `the ${this.protocol} client ${what}`, passes, 250));
  }

  private record({ event, body, atMs, error }: ProgramEvent): void {
    if (event === 'received') {
      this.received.add(String(body));
    } else if (event === 'sent') {
      this.acknowledged.push(String(body));
      this.sendsSinceFailure += 1;
    } else if (event === 'failed') {
      this.failures.push(`${new Date(Number(atMs)).toISOString()} ${this.protocol}: ${String(error).slice(0, 300)}`);
      this.sendsSinceFailure = 0;
    }
  }
}
