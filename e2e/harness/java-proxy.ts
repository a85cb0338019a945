import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from './deadline';
import { freePorts } from './free-ports';
import { javaClassPath } from './java-programs';
import { JavaServer } from './java-server';

const START_LIMIT_MS = 180_000;

/** RocketMQ's proxy 5.5.1, in cluster or local mode. */
export class JavaProxy {
  private constructor(
    private readonly server: JavaServer,
    /** `host:port`, for 5.x clients. */
    readonly endpoint: string,
  ) {}

  /**
   * @param broker properties of the embedded broker (local mode); omit for cluster mode
   * @param more further keys of the proxy, and flags of its JVM
   */
  static async start(
    directory: string,
    namesrvAddr: string,
    broker?: Record<string, string>,
    more: { readonly keys?: Record<string, string> } = {},
  ): Promise<JavaProxy> {
    mkdirSync(directory, { recursive: true });
    const grpcServerPort = await freePorts();
    const remotingListenPort = await freePorts();
    const brokerFile = join(directory, 'broker.conf');
    const lines = Object.entries({ namesrvAddr, ...broker }).map(([key, value]) => `${key}=${value}\n`);
    if (broker !== undefined) writeFileSync(brokerFile, lines.join(''));
    const server = new JavaServer({
      name: 'Java proxy',
      kind: 'proxy',
      classPath: await javaClassPath('proxy-5.5.1'),
      directory,
      properties: {
        namesrvAddr,
        rocketMQClusterName: 'DefaultCluster',
        grpcServerPort: String(grpcServerPort),
        remotingListenPort: String(remotingListenPort),
        ...more.keys,
      },
      args: broker === undefined ? ['-pm', 'cluster'] : ['-pm', 'local', '-bc', brokerFile],
      heap: '1g',
    });
    server.start();
    try {
      await eventually(START_LIMIT_MS, 'the Java proxy serves', async () => {
        if (!server.running) return 'ended';
        return server.outputTail().includes('startup successfully');
      });
      if (!server.running) throw new Error(`the Java proxy ended:\n${server.outputTail()}`);
    } catch (error) {
      await server.stop();
      throw error;
    }
    return new JavaProxy(server, `127.0.0.1:${grpcServerPort}`);
  }

  get pid(): number | undefined {
    return this.server.pid;
  }

  kill(): Promise<void> {
    return this.server.kill();
  }
}
