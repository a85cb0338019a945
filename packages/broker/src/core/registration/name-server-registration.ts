import { textOf, type Cancel, type Host } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import {
  RequestCode,
  ResponseCode,
  type ExtFields,
  type RemotingClient,
  type RemotingCommand,
} from '@batonmq/remoting';
import { MAX_SYNC_JSON_BYTES } from '@batonmq/remoting/internals';
import type { BrokerRole } from '../role/role';
import type { TopicTable } from '../topics/topic-table';
import { RegisteredTopics } from './registered-topics';
import { TopicRegistrar, type NameServerChannel } from './topic-registrar';
import { NameServerLookup } from './name-server-lookup';

export interface RegistrationOptions {
  readonly namesrvAddr: string;
  /** Registers with every IP address of the names in `namesrvAddr`. */
  readonly fetchNameSrvAddrByDnsLookup?: boolean;
  /** Interval between those lookups, in ms. They are also repeated after each failed registration. */
  readonly updateNameServerAddrPeriod?: number;
  readonly brokerClusterName: string;
  readonly brokerName: string;
  readonly brokerAddr: string;
  readonly haServerAddr: string;
  readonly zoneName?: string | undefined;
  readonly brokerPermission: number;
  readonly registerNameServerPeriod: number;
  readonly enableControllerMode: boolean;
}

const TIMEOUT_MS = 3000;
/**
 * A large body waits for those of other brokers, and a timeout does not withdraw it: a retry would only lengthen the
 * queue.
 * @source BrokerConfig.registerBrokerTimeoutMills
 */
const LARGE_BODY_TIMEOUT_MS = 24_000;
const RETRY_MS = 1000;

interface NameServer {
  readonly address: string;
  busy: boolean;
  /** A change occurred while a registration was in flight. */
  again: boolean;
  cancelRetry: Cancel;
  lastProblem: string;
  waiting: (() => void)[];
  /** A regular registration is needed: the period has elapsed, or more than topics changed. */
  needsAll: boolean;
  readonly registrar: TopicRegistrar;
}

/**
 * Registers the broker with every name server: periodically, after each change and after a lost connection. One
 * registration per name server is in flight at a time; concurrent changes are coalesced into the next.
 */
export class NameServerRegistration {
  private readonly registeredTopics: RegisteredTopics;
  private lookup: NameServerLookup;
  private servers: NameServer[] = [];
  private cancelLookups: Cancel = () => {};
  private hasStartedLookups = false;
  private cancelPeriod: Cancel = () => {};
  private active = false;
  private isWithdrawn = false;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'log' | 'network'>,
    private readonly client: RemotingClient,
    private readonly options: RegistrationOptions,
    private readonly role: BrokerRole,
    topics: TopicTable,
    /** Called on a slave with the master's addresses from the registration response. */
    private readonly onMaster: (haServerAddr: string, masterAddr: string | undefined) => void,
  ) {
    this.registeredTopics = new RegisteredTopics(host.timers, topics, role, options);
    this.lookup = new NameServerLookup(host, options.namesrvAddr);
    if (options.fetchNameSrvAddrByDnsLookup !== true) {
      this.servers = splitAddresses(options.namesrvAddr).map((address) => this.newServer(address));
    }
    client.onConnectionLost((address) => {
      const server = this.servers.find((one) => one.address === address);
      server?.registrar.forget();
      if (server !== undefined && this.active) this.retryLater(server);
    });
  }

  /** Registers now and then periodically. Called whenever the broker gets a role. */
  activate(): void {
    this.active = true;
    this.cancelPeriod();
    const period = Math.min(Math.max(this.options.registerNameServerPeriod, 10_000), 60_000);
    this.cancelPeriod = this.host.timers.every(period, () => this.registerNow());
    if (!this.hasStartedLookups) this.startLookups(period);
    this.registerNow();
  }

  /**
   * A master that is cut off registers under its slave id. Producers then leave it, and consumers can still read from
   * it. The name servers that it reaches may never hear of its successor, so they would otherwise route sends to it
   * forever.
   */
  setWithdrawn(isWithdrawn: boolean): void {
    this.isWithdrawn = isWithdrawn;
    if (!this.role.isMaster) return;
    this.host.log.info(
      { brokerId: this.brokerId },
      isWithdrawn ? 'no longer registering as master' : 'registering as master again',
    );
    this.registerAnew();
  }

  /** Registers all topics again, because the name servers do not know the broker under its present id or address. */
  registerAnew(): void {
    for (const server of this.servers) server.registrar.forget();
    this.registerNow();
  }

  private get brokerId(): number {
    return this.isWithdrawn ? this.role.replicaId : this.role.brokerId;
  }

  /**
   * Applies a new `namesrvAddr`. A name server that is no longer listed drops the broker when its connection closes. An
   * explicit unregistration could undo the registration with the same server under its new name.
   */
  setNameServers(namesrvAddr: string): void {
    this.lookup = new NameServerLookup(this.host, namesrvAddr);
    if (this.options.fetchNameSrvAddrByDnsLookup === true) void this.updateServers(false);
    else this.replaceServers(splitAddresses(namesrvAddr), false);
  }

  /** The addresses of the name servers, also before the first registration. Never throws. */
  async nameServers(): Promise<string[]> {
    if (this.options.fetchNameSrvAddrByDnsLookup === true) return this.lookup.addresses();
    return this.servers.map(({ address }) => address);
  }

  registerNow(): void {
    for (const server of this.servers) server.needsAll = true;
    this.topicsChanged();
  }

  /** Registers after topics were created or updated and nothing else changed. */
  topicsChanged(): void {
    if (this.active) for (const server of this.servers) void this.register(server);
  }

  /** Resolves when a registration started after this call has ended for every name server, or after `timeoutMs`. */
  registered(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      let open = this.servers.length;
      const cancel = this.host.timers.after(timeoutMs, resolve);
      const one = (): void => {
        open -= 1;
        if (open > 0) return;
        cancel();
        resolve();
      };
      if (open === 0 || !this.active) return one();
      for (const server of this.servers) server.waiting.push(one);
      this.topicsChanged();
    });
  }

  async stop(): Promise<void> {
    this.cancelPeriod();
    this.cancelLookups();
    this.hasStartedLookups = false;
    const wasActive = this.active;
    this.active = false;
    for (const server of this.servers) server.cancelRetry();
    if (!wasActive) return;
    const { brokerName, brokerAddr, brokerClusterName: clusterName } = this.options;
    const unregister = Requests.UnregisterBroker.request({
      brokerName,
      brokerAddr,
      clusterName,
      brokerId: this.brokerId,
    });
    await Promise.allSettled(this.servers.map((server) => this.client.invoke(server.address, unregister, 1000)));
  }

  private newServer(address: string): NameServer {
    const registrar = new TopicRegistrar(this.registeredTopics, this.channelTo(address));
    return {
      address,
      busy: false,
      again: false,
      cancelRetry: () => {},
      lastProblem: '',
      waiting: [],
      needsAll: true,
      registrar,
    };
  }

  /** Clients may use a new name server at once, so it is looked for at least once per registration period. */
  private startLookups(periodMs: number): void {
    this.hasStartedLookups = true;
    const { fetchNameSrvAddrByDnsLookup, updateNameServerAddrPeriod = periodMs } = this.options;
    if (fetchNameSrvAddrByDnsLookup !== true) return void this.warnOfSharedName();
    this.cancelLookups = this.host.timers.every(
      Math.min(periodMs, updateNameServerAddrPeriod),
      () => void this.updateServers(),
    );
    void this.updateServers();
  }

  private async warnOfSharedName(): Promise<void> {
    const addresses = await this.lookup.addresses();
    if (addresses.length <= this.servers.length) return;
    const hint = 'if they are different name servers, set fetchNameSrvAddrByDnsLookup=true';
    this.host.log.warn({ addresses, hint }, 'a name in namesrvAddr has several addresses; registering with only one');
  }

  private async updateServers(keepsResponding = true): Promise<void> {
    const { lookup } = this;
    const addresses = await lookup.addresses();
    if (this.active && lookup === this.lookup) this.replaceServers(addresses, keepsResponding);
  }

  /** @param keepsResponding a server that left DNS but still responds may still have clients */
  private replaceServers(addresses: readonly string[], keepsResponding: boolean): void {
    const removed = this.servers.filter(
      (one) => !addresses.includes(one.address) && (!keepsResponding || one.lastProblem !== ''),
    );
    const added = addresses
      .filter((address) => !this.servers.some((one) => one.address === address))
      .map((address) => this.newServer(address));
    this.servers = [...this.servers.filter((one) => !removed.includes(one)), ...added];
    for (const server of removed) {
      server.cancelRetry();
      for (const done of server.waiting.splice(0)) done();
      this.client.closeAddress(server.address);
    }
    if (this.active) for (const server of added) void this.register(server);
  }

  private async register(server: NameServer): Promise<void> {
    if (!this.servers.includes(server)) return;
    if (server.busy) {
      server.again = true;
      return;
    }

    server.busy = true;
    server.again = false;
    const waiting = server.waiting.splice(0);
    // The server may have moved, or its name may not have resolved before.
    if (server.lastProblem !== '' && this.options.fetchNameSrvAddrByDnsLookup === true) void this.updateServers();

    let more = false;
    try {
      more = await this.send(server);
      if (server.lastProblem !== '') this.host.log.info({ nameServer: server.address }, 'registered again');
      server.lastProblem = '';
    } catch (error) {
      const problem = textOf(error);
      if (problem !== server.lastProblem) {
        this.host.log.warn({ nameServer: server.address, error: problem }, 'registration failed; retrying');
      }

      server.lastProblem = problem;
      server.registrar.forget();
      this.retryLater(server);
      if (this.options.fetchNameSrvAddrByDnsLookup === true) void this.updateServers();
    } finally {
      server.busy = false;
    }

    // The newest changes are sent last, so waiters must wait for the final page.
    if (more && this.active) for (const done of waiting) server.waiting.push(done);
    else for (const done of waiting) done();
    if ((more || server.again) && this.active) void this.register(server);
  }

  /** @returns whether more pages remain */
  private async send(server: NameServer): Promise<boolean> {
    const { needsAll } = server;
    server.needsAll = false;
    const { response, more } = await server.registrar.register(!needsAll);
    if (response === undefined || this.role.isMaster) return more;
    const { haServerAddr, masterAddr } = Requests.RegisterBroker.response.header.of(response);
    if (haServerAddr !== undefined) this.onMaster(haServerAddr, masterAddr);
    // Outside controller mode, this response is how a slave discovers its master.
    else if (!this.options.enableControllerMode) this.retryLater(server);
    return more;
  }

  private channelTo(address: string): NameServerChannel {
    const { options, client } = this;
    const { brokerName, brokerClusterName: clusterName, haServerAddr } = options;
    const who = (): ExtFields => ({
      brokerName,
      brokerAddr: options.brokerAddr,
      clusterName,
      brokerId: String(this.brokerId),
    });
    const invoke = (code: number, more: ExtFields, body: Buffer): Promise<RemotingCommand> =>
      client.invoke(
        address,
        { code, header: { ...who(), ...more }, body },
        body.length > MAX_SYNC_JSON_BYTES ? LARGE_BODY_TIMEOUT_MS : TIMEOUT_MS,
      );
    const register = async (more: ExtFields, body: Buffer): Promise<RemotingCommand> => {
      const zone = options.zoneName ? { __ZONE_NAME: options.zoneName } : {};
      const about = { haServerAddr, enableActingMaster: 'false', compressed: 'false', bodyCrc32: '0', ...zone };
      const response = await invoke(RequestCode.REGISTER_BROKER, { ...about, ...more }, body);
      if (response.code !== ResponseCode.SUCCESS) throw new Error(`code ${response.code}: ${response.remark ?? ''}`);
      return response;
    };
    return { invoke, register };
  }

  private retryLater(server: NameServer): void {
    server.cancelRetry();
    // Do not retry a registration that was in flight at shutdown.
    if (!this.active) return;
    server.needsAll = true;
    server.cancelRetry = this.host.timers.after(RETRY_MS, () => void this.register(server));
  }
}
