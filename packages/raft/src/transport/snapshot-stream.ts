import type { Cancellable, OnExtensionSubscriber, Payload, RSocket, Requestable } from '@rsocket/core';
import type { SnapshotChunk } from '../core/message';
import { encodeBatch } from '../proto/codec';

/** Flow control window, in chunks. */
const WINDOW = 2;
const SUBSCRIPTION = Buffer.from('snapshots');

interface Outlet {
  onNext(payload: Payload, isComplete: boolean): void;
}

/**
 * Sends snapshot chunks on the peer's request-stream as credit arrives. Buffers at most one: Raft has one chunk in
 * flight, and a newer one supersedes it.
 */
export class SnapshotSender {
  private outlet: Outlet | undefined;
  private credit = 0;
  private held: SnapshotChunk | undefined;

  /** Handles the peer's subscription, replacing any previous one. */
  readonly requestStream = (
    _: Payload,
    credit: number,
    outlet: Outlet,
  ): Cancellable & Requestable & OnExtensionSubscriber => {
    this.outlet = outlet;
    this.credit = credit;
    return {
      request: (more) => {
        if (this.outlet !== outlet) return;
        this.credit += more;
        this.flush();
      },
      cancel: () => {
        if (this.outlet === outlet) this.outlet = undefined;
      },
      onExtension: () => {},
    };
  };

  /** If false, chunks must be sent as regular messages. */
  get isSubscribed(): boolean {
    return this.outlet !== undefined;
  }

  send(chunk: SnapshotChunk): void {
    this.held = chunk;
    this.flush();
  }

  private flush(): void {
    const { held } = this;
    if (held === undefined || this.credit === 0) return;
    this.held = undefined;
    this.credit--;
    this.outlet?.onNext({ data: encodeBatch([held]) }, false);
  }
}

/**
 * Subscribes to the sender's snapshot stream and grants one credit per consumed chunk.
 * @param take consumes a chunk; must not throw
 */
export function subscribeToSnapshots(sender: RSocket, take: (bytes: Buffer) => void): void {
  const stream = sender.requestStream({ data: SUBSCRIPTION }, WINDOW, {
    onNext: (payload) => {
      if (payload.data) take(payload.data);
      stream.request(1);
    },
    onError: () => {}, // the connection is gone
    onComplete: () => {},
    onExtension: () => {},
  });
}
