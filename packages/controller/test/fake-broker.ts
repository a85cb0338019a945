import type { Cancel, Host } from '@batonmq/host';
import { sleep, type Watchdog } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import {
  RemotingClient,
  RemotingServer,
  RequestCode,
  readJson,
  writeJson,
  type ExtFields,
  type HeaderOf,
  type RemotingCommand,
} from '@batonmq/remoting';

export interface Notice {
  readonly header: HeaderOf<typeof Requests.NotifyBrokerRoleChanged.header>;
  readonly body: unknown;
}

export interface ElectBody {
  readonly syncStateSet: number[];
  readonly brokerMemberGroup: { readonly brokerAddrs: Record<string, string> };
  readonly brokerAddrs: Record<string, string>;
}

/** A fake broker that talks to controllers and records their notifications. */
export class FakeBroker {
  readonly notices: Notice[] = [];
  private readonly server: RemotingServer;
  private client: RemotingClient;
  private cancel: Cancel = () => {};
  private watchdog: Watchdog | undefined;
  /** The broker that currently owns this address. */
  private atAddress: FakeBroker = this;
  /** Its response to 1007. */
  serves = false;
  epoch = 0;
  maxOffset = 0;
  electionPriority: number | undefined;
  private assignedEpoch: number | undefined;
  /** Responds to requests but sends no heartbeats. */
  quiet = false;
  /** Successor ids of the transfer requests received. */
  readonly successors: number[] = [];
  /** Java brokers do not support transfers. */
  handsOver = true;

  constructor(
    private readonly host: Host,
    readonly brokerId: number,
    private readonly controllers: readonly string[],
    private readonly ip = '127.0.0.1',
    private readonly brokerName = 'broker-a',
  ) {
    this.client = new RemotingClient(host);
    this.server = new RemotingServer(host, { host: ip, port: 0 });
    this.server.handle(RequestCode.GET_BROKER_EPOCH_CACHE, () => this.atAddress.epochCache());
    this.server.handle(RequestCode.TRANSFER_MASTERSHIP, ({ code, extFields }) => {
      if (!this.handsOver) return { code: 3, remark: ` request type ${code} not supported` };
      this.successors.push(Requests.TransferMastership.header.decode(extFields).successorId);
      return { code: 0 };
    });
    this.server.handle(RequestCode.NOTIFY_BROKER_ROLE_CHANGED, ({ extFields, body }) => {
      const header = Requests.NotifyBrokerRoleChanged.header.decode(extFields);
      this.notices.push({ header, body: readJson(body as Buffer) });
      return { code: 0 };
    });
  }

  // oxlint-disable-next-line no-unused-private-class-members -- it is called through atAddress
  private readonly epochCache = () => {
    const { brokerId, brokerName, serves, epoch, maxOffset } = this;
    const epochList = [{ epoch, startOffset: 0, endOffset: maxOffset }];
    const who = { brokerId: serves ? 0 : brokerId, brokerControllerId: brokerId, brokerName };
    return { code: 0, body: writeJson({ ...who, epochList, maxOffset }) };
  };

  get address(): string {
    return `${this.ip}:${this.server.port}`;
  }

  /** Joins the set (or comes back), registers, and heartbeats to all controllers. */
  async start(): Promise<void> {
    await this.server.start();
    const { brokerName, brokerId } = this;
    const registerCheckCode = `127.0.0.1:1;${brokerId}`;
    const applied = { clusterName: 'DefaultCluster', brokerName, appliedBrokerId: brokerId, registerCheckCode };
    await this.invoke(RequestCode.CONTROLLER_APPLY_BROKER_ID, Requests.ControllerApplyBrokerId.header.encode(applied));
    await this.register();
    this.cancel = this.host.timers.every(200, () => this.heartbeat(), 0);
    this.heartbeat();
  }

  /**
   * Switches to new connections.
   * @returns a function that closes the old ones
   */
  reconnect(): () => Promise<void> {
    const old = this.client;
    this.client = new RemotingClient(this.host);
    this.heartbeat();
    return () => old.stop();
  }

  async stop(): Promise<void> {
    this.cancel();
    await this.client.stop();
    await this.server.stop();
  }

  /**
   * Registers again.
   * @param acceptsElections whether it confirms elections
   */
  register(acceptsElections = false): Promise<RemotingCommand> {
    const { brokerName, brokerId } = this;
    const place = {
      clusterName: 'DefaultCluster',
      brokerName,
      brokerId,
      brokerAddress: this.address,
      acceptsElections,
    };
    return this.invoke(RequestCode.CONTROLLER_REGISTER_BROKER, Requests.ControllerRegisterBroker.header.encode(place));
  }

  /** @param acceptedEpoch reports its log end for the election of that epoch, and confirms it */
  askForElection(acceptedEpoch?: number): Promise<RemotingCommand> {
    this.assignedEpoch = acceptedEpoch ?? this.assignedEpoch;
    if (acceptedEpoch !== undefined) this.heartbeat();
    const { brokerName, brokerId } = this;
    const header = { clusterName: 'DefaultCluster', brokerName, brokerId, designateElect: false, acceptedEpoch };
    return this.invoke(RequestCode.CONTROLLER_ELECT_MASTER, Requests.ControllerElectMaster.header.encode(header));
  }

  /** As `mqadmin electMaster`. */
  designate(brokerId: number): Promise<RemotingCommand> {
    const header = { clusterName: 'DefaultCluster', brokerName: this.brokerName, brokerId, designateElect: true };
    return this.invoke(RequestCode.CONTROLLER_ELECT_MASTER, Requests.ControllerElectMaster.header.encode(header));
  }

  /** Retries while a proposed member has no heartbeat yet. */
  alterSyncStateSet(ids: number[], masterEpoch: number, syncStateSetEpoch: number): Promise<RemotingCommand> {
    const { brokerName, brokerId: masterBrokerId } = this;
    const header = Requests.ControllerAlterSyncStateSet.header.encode({ brokerName, masterBrokerId, masterEpoch });
    const body = writeJson({ syncStateSet: ids, syncStateSetEpoch });
    return eventually(this.host, 'members are alive', async () => {
      const response = await this.invoke(RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET, header, body);
      return response.code === 2006 ? undefined : response;
    });
  }

  /** Starts watchdog heartbeats. */
  beat(): void {
    const { brokerName, brokerId } = this;
    const header = Requests.BrokerWatchdogHeartbeat.header.encode({
      clusterName: 'DefaultCluster',
      brokerName,
      brokerId,
    });
    const bytes = this.client.frameOf({ code: RequestCode.BROKER_WATCHDOG_HEARTBEAT, header });
    this.watchdog = this.host.watchdog?.({ periodMs: 200, probeFile: '/store.pulse' });
    this.watchdog?.setHeartbeat(bytes, this.controllers);
  }

  /** Simulates a silent machine failure, after which the address moves to `other`. */
  vanish(other: FakeBroker): void {
    this.watchdog?.stop();
    this.quiet = true;
    this.atAddress = other;
  }

  private invoke(code: number, header: ExtFields, body?: Buffer): Promise<RemotingCommand> {
    return eventually(this.host, `a leader responds to ${code}`, async () => {
      for (const address of this.controllers) {
        try {
          const response = await this.client.invoke(
            address,
            { code, header, ...(body === undefined ? {} : { body }) },
            3000,
          );
          if (response.code !== 2007) return response;
        } catch {
          // The next controller may be the leader.
        }
      }
      return undefined;
    });
  }

  private heartbeat(): void {
    if (this.quiet) return;
    const header = Requests.BrokerHeartbeat.header.encode({
      clusterName: 'DefaultCluster',
      brokerName: this.brokerName,
      brokerId: this.brokerId,
      brokerAddr: this.address,
      epoch: this.epoch,
      maxOffset: this.maxOffset,
      confirmOffset: 0,
      assignedEpoch: this.assignedEpoch,
      electionPriority: this.electionPriority,
    });
    for (const address of this.controllers) {
      this.client.oneway(address, { code: RequestCode.BROKER_HEARTBEAT, header }).catch(() => {});
    }
  }
}

/** Waits for a condition in the time of `host`, with a deadline. */
export async function eventually<T>(
  host: Pick<Host, 'clock' | 'timers'>,
  what: string,
  condition: () => T | undefined | false | Promise<T | undefined>,
): Promise<T> {
  const untilMs = host.clock.monotonicMs() + 30_000;
  for (;;) {
    const value = await condition();
    if (value !== undefined && value !== false) return value as T;
    if (host.clock.monotonicMs() > untilMs) throw new Error(`timed out waiting until ${what}`);
    await sleep(host.timers, 5);
  }
}
