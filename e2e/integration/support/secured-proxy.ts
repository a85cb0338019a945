import { createHmac } from 'node:crypto';
import { codeOf, type Host } from '@batonmq/host';
import type { ProxySettings, Call, Messaging } from '@batonmq/proxy';
import { RemotingClient, RequestCode, signWith, writeJson, type OutgoingRequest } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { OK, TOPIC, createProxy, roundTrip, type GrpcResponse } from './proxied-run';

type Command = Parameters<Messaging['telemetry']['take']>[0];

const NOW = '20260131T235959Z';
const credentialsOf = (user: string) => ({ accessKey: user, secretKey: `${user}-secret` });
export const innerClientAuthenticationCredentials = JSON.stringify(credentialsOf('cluster'));

/** A broker with access control, behind a proxy. */
export class SecuredProxy {
  readonly cluster: SimulatedCluster;
  /** Where all requests of the remoting protocol come from. */
  readonly clientHost: Host;
  private readonly remoting: RemotingClient;
  proxy!: ReturnType<typeof createProxy>;

  constructor(brokerKeys: Record<string, string> = {}) {
    this.cluster = new SimulatedCluster({
      seed: 3,
      brokers: 2,
      controllers: 1,
      brokerProperties: {
        authenticationEnabled: 'true',
        authorizationEnabled: 'true',
        innerClientAuthenticationCredentials,
        transactionCheckInterval: '1000',
        transactionTimeOut: '1000',
        transactionCheckMax: '100',
        ...brokerKeys,
      },
    });
    this.clientHost = this.cluster.client('office');
    this.remoting = new RemotingClient(this.clientHost);
  }

  async start(keys: Partial<ProxySettings> = {}, plainAcl = ''): Promise<this> {
    await this.cluster.start();
    const queues = { readQueueNums: '1', writeQueueNums: '1', perm: '6', attributes: '+message.type=MIXED' };
    await this.operate(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic: TOPIC.name, defaultTopic: 'TBW102', ...queues });
    await this.cluster.world.run(1000);
    const closed = { authenticationEnabled: true, innerClientAuthenticationCredentials, ...keys };
    const host = this.cluster.client('proxy');
    host.files.makeDirs('/home/conf');
    host.files.replace('/home/conf/plain_acl.yml', plainAcl);
    this.proxy = createProxy(this.cluster, 'proxy', { ...closed, rocketmqHome: '/home' }, host);
    return this;
  }

  /** Creates the user if needed and adds these policy entries. */
  async user(username: string, ...entries: object[]): Promise<void> {
    await this.operate(RequestCode.AUTH_CREATE_USER, { username }, { password: credentialsOf(username).secretKey });
    if (entries.length === 0) return;
    await this.operate(RequestCode.AUTH_CREATE_ACL, { subject: `User:${username}` }, { policies: [{ entries }] });
  }

  /** The default address is the proxy's port 8080. */
  response(user: string | undefined, request: OutgoingRequest, address = this.proxy.nameServer) {
    const signed = user === undefined ? request : signWith(this.clientHost.checksums, credentialsOf(user))(request);
    return this.done(this.remoting.invoke(address, signed, 20_000));
  }

  /** Like `response`, but returns only its code. */
  async invoke(user: string | undefined, request: OutgoingRequest, address?: string): Promise<number> {
    return (await this.response(user, request, address)).code;
  }

  /** A 5.x client whose calls return `OK` or the rejection reason. */
  client(user: string, clientId = user, ip = '192.0.2.1') {
    const { messaging, host } = this.proxy;
    const signature = createHmac('sha1', credentialsOf(user).secretKey).update(NOW).digest('hex');
    const calling = async (serve: (call: Call) => Promise<unknown> | undefined): Promise<unknown> => {
      const credentials = await messaging.identity?.check(`MQv2 Credential=${user}, Signature=${signature}`, NOW);
      const who = { clientId, language: 'JAVA', version: '5', remote: `${ip}:1`, credentials };
      const response = await serve({ ...who, deadlineMs: host.clock.monotonicMs() + 3000, cancelled: false });
      const code = (response as GrpcResponse | undefined)?.status?.code ?? OK;
      return code === OK ? 'OK' : code;
    };
    const outcome = (serve: Parameters<typeof calling>[0]) => this.done(calling(serve).catch(codeOf));
    const told: { verifyMessageCommand?: object; recoverOrphanedTransactionCommand?: object }[] = [];
    const line = { send: (command: object) => told.push(command) > 0, end: jest.fn() };
    const invoke = (method: string, request: object = {}) =>
      outcome((call) => messaging.unaryHandlers[method]?.(roundTrip(method, request), call));
    return {
      told,
      line,
      invoke,
      tell: (settings: object) =>
        outcome((call) => messaging.telemetry.take(roundTrip('Telemetry', { settings }) as Command, call, line)),
      send(messageType = 1) {
        const systemProperties = { messageId: 'id', messageType, bornTimestamp: { seconds: 1 } };
        return invoke('SendMessage', { messages: [{ topic: TOPIC, body: Buffer.from('secret'), systemProperties }] });
      },
    };
  }

  /** Sends a request to the master as a Super user, and expects success. */
  async operate(code: number, header: Record<string, string>, body: object = {}): Promise<void> {
    expect(await this.invoke('cluster', { code, header, body: writeJson(body) }, this.cluster.master?.address)).toBe(0);
  }

  private async done<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const mark = (): void => {
      isOver = true;
    };
    work.then(mark, mark);
    await this.cluster.until('a response', 60_000, () => isOver);
    return work;
  }
}
