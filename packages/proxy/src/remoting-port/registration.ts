import type { Clock } from '@batonmq/host';
import { unshared } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import {
  RequestCode,
  ResponseCode,
  type OutgoingRequest,
  type RemotingClient,
  type RemotingCommand,
} from '@batonmq/remoting';
import { contentBytesOf, entryBytes, relayedRequest, type Payer, type Reservation } from '@batonmq/remoting/internals';

/** Two heartbeat intervals. Brokers must be able to expire a client that hangs with its connection open. */
const VALID_MS = 60_000;
const CALL_MS = 3000;
const TEMPORARY_CODES: readonly number[] = [ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE];
/** Far more than a client id, two group names and a signature. */
const MAX_UNREGISTER_BYTES = 4096;
/** Far more than its size, to limit their number: a failover repeats them all. */
const UNREGISTER_CHARGE_BYTES = 32 * 1024;

interface Saved {
  readonly heartbeatMs: number;
  readonly reservations: Reservation[];
  /** The last heartbeat and the unregistrations since. They may be signed, so they cannot be combined. */
  readonly requests: OutgoingRequest[];
  readonly producerGroups: Set<string | undefined>;
  readonly consumerGroups: Set<string | undefined>;
}

/**
 * Registers one client with every broker that may have lost or never had its registration. The client cannot do that:
 * it sees neither a failover nor a closed broker connection, and its next heartbeat can take 30 s.
 */
export class Registration {
  private saved: Saved | undefined;
  private isStopped = false;
  /** The addresses whose current connection has carried the registration. */
  private registeredAt = new Set<string>();

  constructor(
    private readonly clock: Clock,
    private readonly client: Pick<RemotingClient, 'invoke' | 'onConnected' | 'onConnectionLost'>,
    private readonly payerOf: (request: RemotingCommand) => Payer,
  ) {
    // Precedes the request that opened the connection, which may be a pull that needs the subscription.
    client.onConnected((address) => this.restoreAt(address));
    client.onConnectionLost((address) => this.registeredAt.delete(address));
  }

  /** Saves what a request changes about the registration. @throws RemotingError if it is malformed */
  record(request: RemotingCommand): void {
    if (request.code === RequestCode.HEART_BEAT) this.recordHeartbeat(request);
    if (request.code === RequestCode.UNREGISTER_CLIENT) this.recordUnregistration(request);
  }

  /** Registers the client at those of `addresses` that lack the registration. All other brokers miss its changes. */
  restore(addresses: readonly string[]): void {
    if (this.saved === undefined) return;
    this.registeredAt = new Set(addresses.filter((address) => this.registeredAt.has(address)));
    for (const address of addresses) if (!this.registeredAt.has(address)) this.restoreAt(address);
  }

  /** Releases the memory of the saved requests. */
  stop(): void {
    this.isStopped = true;
    this.forget();
  }

  private recordHeartbeat(request: RemotingCommand): void {
    const { producerDataSet, consumerDataSet, withoutSub } = Requests.Heartbeat.body.of(request);
    const heartbeatMs = this.clock.monotonicMs();
    // A short heartbeat only confirms the last full one.
    if (withoutSub) {
      this.saved &&= { ...this.saved, heartbeatMs };
    } else {
      this.forget();
      this.saved = {
        heartbeatMs,
        reservations: [],
        requests: [],
        producerGroups: new Set(producerDataSet.map(({ groupName }) => groupName)),
        consumerGroups: new Set(consumerDataSet.map(({ groupName }) => groupName)),
      };
      this.keep(this.saved, request);
    }
  }

  private recordUnregistration(request: RemotingCommand): void {
    const { producerGroup, consumerGroup } = Requests.UnregisterClient.header.of(request);
    if (this.saved === undefined) return;
    const { producerGroups, consumerGroups } = this.saved;
    const removed = [producerGroups.delete(producerGroup), consumerGroups.delete(consumerGroup)];
    if (!removed.includes(true)) return;
    if (producerGroups.size + consumerGroups.size === 0 || contentBytesOf(request) > MAX_UNREGISTER_BYTES) {
      this.forget();
    } else {
      this.keep(this.saved, request, UNREGISTER_CHARGE_BYTES);
    }
  }

  /** Over the memory budget nothing is kept, so a new master learns of the client from its next heartbeat. */
  private keep({ requests, reservations }: Saved, request: RemotingCommand, extraBytes = 0): void {
    const copy = copyOf(request);
    const reservation = this.isStopped
      ? undefined
      : this.payerOf(request).tryReserve(extraBytes + entryBytes([copy.header, copy.body]));
    if (reservation === undefined) return this.forget();
    requests.push(copy);
    reservations.push(reservation);
  }

  private forget(): void {
    for (const reservation of this.saved?.reservations ?? []) reservation.release();
    this.saved = undefined;
  }

  private restoreAt(address: string): void {
    if (this.saved === undefined || this.clock.monotonicMs() - this.saved.heartbeatMs > VALID_MS) return;
    this.registeredAt.add(address);
    const tryLater = (): void => void this.registeredAt.delete(address);
    for (const request of this.saved.requests) {
      this.client
        .invoke(address, request, CALL_MS)
        .then(({ code }) => TEMPORARY_CODES.includes(code) && tryLater(), tryLater);
    }
  }
}

/** Always copies the body: a received one is a slice of a larger network buffer, and may keep its parsed form. */
const copyOf = (request: RemotingCommand): OutgoingRequest =>
  relayedRequest({ ...request, body: request.body && unshared(Buffer.from(request.body)) });
