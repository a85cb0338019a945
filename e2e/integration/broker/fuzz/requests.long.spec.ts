import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Producer } from '@batonmq/client';
import type { Connection } from '@batonmq/host';
import { FrameReader, RequestCode, ResponseCode, decodeFrame } from '@batonmq/remoting';
import { fuzzEffort } from '@batonmq/simulator/internals';
import { SimulatedCluster } from '@batonmq/testing';
import { allowErrorLogs } from '../../support/error-logs';
import { createProxy } from '../../support/proxied-run';
import { MalformedRequests, frameOf } from './malformed-requests';

/**
 * Fuzzes every remoting port with mutated recordings of each request (data/requests.txt: code, hex frame). The server
 * must keep working. FUZZ sets the number of inputs per port.
 */
const { inputs, seed = 1 } = fuzzEffort(process, 3000);
const AT_ONCE = 20;

/** Requests that disrupt a cluster by design. */
const DO_HARM: ReadonlySet<number> = new Set([
  RequestCode.UPDATE_BROKER_CONFIG,
  RequestCode.UPDATE_NAMESRV_CONFIG,
  RequestCode.UPDATE_CONTROLLER_CONFIG,
  RequestCode.WIPE_WRITE_PERM_OF_BROKER,
  RequestCode.CLEAN_BROKER_DATA,
  RequestCode.CONTROLLER_ELECT_MASTER,
  RequestCode.CONTROLLER_ADD_PEER,
  RequestCode.CONTROLLER_REMOVE_PEER,
  RequestCode.CONTROLLER_RESTORE_STATE,
  RequestCode.TRANSFER_MASTERSHIP,
]);

const recorded = readFileSync(join(__dirname, 'data/requests.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => Buffer.from(line.slice(line.indexOf(' ') + 1), 'hex'))
  .map((frame) => decodeFrame(frame, 0, frame.length))
  .filter(({ code }) => !DO_HARM.has(code));

/** Matches remarks that indicate an internal error. */
const INTERNAL_ERROR =
  /cannot read prop|is not a function|is not iterable|of undefined|is not defined|ERR_|call stack|mix BigInt/i;

/** A connection that sends arbitrary bytes and records the response codes. */
class UntrustedPeer {
  readonly responses = new Map<number, number>();
  readonly internalErrors: string[] = [];
  private connection: Connection | undefined;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly address: string,
  ) {}

  /** Response code by request opaque. */
  async write(frames: readonly Buffer[]): Promise<void> {
    if (this.connection === undefined || this.connection.closed) await this.connect();
    for (const frame of frames) this.connection?.write(frame);
    await this.cluster.world.run(20);
  }

  private async connect(): Promise<void> {
    const [host = '', port] = this.address.split(':');
    const reader = new FrameReader();
    const { network } = this.cluster.client('untrusted');
    void network.connect({ host, port: Number(port), timeoutMs: 1000 }).then((connection) => {
      this.connection = connection;
      connection.receive({
        data: (bytes) =>
          reader.push(bytes, ({ code, opaque, remark = '' }) => {
            this.responses.set(opaque, code);
            if (INTERNAL_ERROR.test(remark)) this.internalErrors.push(remark);
          }),
        close: () => {},
      });
    });
    await this.cluster.until('a connection', 10_000, () => this.connection?.closed === false);
  }
}

jest.setTimeout(24 * 3600_000);

it.each(['broker', 'controller', 'namesrv', 'proxy'] as const)(
  'a %s handles malformed requests without internal errors and keeps working',
  async (kind) => {
    // A mutated role notification can contradict the controller. The broker reports and ignores it.
    allowErrorLogs(/two masters in one epoch/);
    const cluster = new SimulatedCluster({ seed, brokers: 1, controllers: 1, network: { lossRate: 0 } });
    await cluster.start();
    // The broker must also survive whatever the proxy forwards.
    const node = cluster.nodes.find((one) => one.kind === (kind === 'proxy' ? 'broker' : kind));
    const untrustedPeer = new UntrustedPeer(
      cluster,
      kind === 'proxy' ? createProxy(cluster).nameServer : (node?.address ?? ''),
    );
    await untrustedPeer.write(recorded.map((request, opaque) => frameOf({ ...request, opaque, flag: 0 })));
    const unknown = ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
    const known = recorded.filter((_, opaque) => (untrustedPeer.responses.get(opaque) ?? unknown) !== unknown);
    untrustedPeer.responses.clear();
    const broken = new MalformedRequests(seed, known);
    let successes = 0;
    for (let left = inputs; left > 0; left -= AT_ONCE) {
      const some = Array.from({ length: AT_ONCE }, () => broken.next()).filter((one) => !DO_HARM.has(one?.code ?? 0));
      const frames = some.flatMap((one) => (one === undefined ? [] : [one.frame]));
      await untrustedPeer.write(frames);
      for (const code of untrustedPeer.responses.values()) if (code === ResponseCode.SUCCESS) successes += 1;
      untrustedPeer.responses.clear();
      if (untrustedPeer.internalErrors.length === 0 && node?.service !== undefined) continue;
      const texts = frames.map((frame) => frame.toString('latin1', 8)).join('\n');
      throw new Error(`${untrustedPeer.internalErrors.join('\n') || 'its process ended'}\nafter one of\n${texts}`);
    }
    expect(successes).toBeGreaterThan(inputs / 50);

    const producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
    await cluster.createTopic('afterwards', 1);
    let isSent = false;
    void producer.send({ topic: 'afterwards', body: Buffer.from('still here') }).then(() => {
      isSent = true;
    });
    await cluster.until('a message is taken', 60_000, () => isSent);
  },
);
