import { propertyOf } from '@batonmq/message';
import { ResponseCode } from '@batonmq/remoting';

export interface SendOutcome {
  readonly code: number;
  readonly remark?: string;
  /** Whether the message is in the log, so that the response includes its offsets. */
  readonly stored: boolean;
}

const SENT: SendOutcome = { code: ResponseCode.SUCCESS, stored: true };
const DISK_TIMEOUT: SendOutcome = {
  code: ResponseCode.FLUSH_DISK_TIMEOUT,
  remark: 'the message is stored, but not flushed in time',
  stored: true,
};
const SLAVE_TIMEOUT: SendOutcome = {
  code: ResponseCode.FLUSH_SLAVE_TIMEOUT,
  remark: 'the message is stored, but not replicated in time',
  stored: true,
};
const ROLE_LOST: SendOutcome = {
  code: ResponseCode.SERVICE_NOT_AVAILABLE,
  remark: 'service not available now: the broker lost the master role before the message was replicated',
  stored: false,
};
const STORE_FAILED: SendOutcome = {
  code: ResponseCode.SERVICE_NOT_AVAILABLE,
  remark: 'service not available now: the store failed to write',
  stored: false,
};

/** `WAIT=false` counts only if the operator allows it, because rocketmq-spring up to 2.2.1 sets it by mistake. */
export const waitsForReplicas = (config: { readonly allowWaitFalse: boolean }, properties: string): boolean =>
  !config.allowWaitFalse || propertyOf(properties, 'WAIT') !== 'false';

/** The store and replication operations that acknowledgements depend on. */
export interface AckWaiterPorts {
  /** Calls back when the log is written up to `endOffset`, or flushed with SYNC_FLUSH. */
  readonly waitForFlush: (endOffset: number, done: (result: 'ok' | 'timeout' | 'failed') => void) => void;
  /** Calls back when enough replicas have it. */
  readonly onReplicated: (endOffset: number, done: (result: 'ok' | 'timeout' | 'not-master') => void) => void;
  readonly canAccept: () => 'ok' | 'not-master' | 'not-enough-in-sync';
  /** See `ReplicaGroup.cutOffReason`. */
  readonly cutOffReason?: () => string | undefined;
  /** See `ReplicaGroup.timeoutReason`. */
  readonly timeoutReason?: () => string | undefined;
}

/**
 * Delays a response until the write is stored and replicated. Waits for both in parallel; a replication timeout takes
 * precedence over a flush timeout.
 */
export class AckWaiter {
  constructor(private readonly ports: AckWaiterPorts) {}

  /** Returns the rejection if writes are not accepted now, otherwise undefined (broker.md 2.6). */
  rejection(): { code: number; remark: string } | undefined {
    switch (this.ports.canAccept()) {
      case 'ok':
        return undefined;
      case 'not-master':
        return {
          code: ResponseCode.SERVICE_NOT_AVAILABLE,
          remark: `service not available now: ${this.ports.cutOffReason?.() ?? 'this broker is not master'}`,
        };
      case 'not-enough-in-sync':
        return {
          code: ResponseCode.SYSTEM_ERROR,
          remark: 'the in-sync replicas are not enough: IN_SYNC_REPLICAS_NOT_ENOUGH',
        };
    }
  }

  /** Calls `done` with the outcome of the write. */
  whenSafe(endOffset: number, waitForReplicas: boolean, done: (outcome: SendOutcome) => void): void {
    let disk: 'ok' | 'timeout' | 'failed' | undefined;
    let replicas: 'ok' | 'timeout' | 'not-master' | undefined = waitForReplicas ? undefined : 'ok';
    const settle = (): void => {
      if (disk !== undefined && replicas !== undefined) done(this.explained(outcomeOf(disk, replicas)));
    };
    this.ports.waitForFlush(endOffset, (result) => {
      disk = result;
      settle();
    });
    if (!waitForReplicas) return;
    this.ports.onReplicated(endOffset, (result) => {
      replicas = result;
      settle();
    });
  }

  private explained(outcome: SendOutcome): SendOutcome {
    const reason = outcome === SLAVE_TIMEOUT ? this.ports.timeoutReason?.() : undefined;
    return reason === undefined ? outcome : { ...outcome, remark: `${outcome.remark}: ${reason}` };
  }
}

function outcomeOf(disk: 'ok' | 'timeout' | 'failed', replicas: 'ok' | 'timeout' | 'not-master'): SendOutcome {
  if (disk === 'failed') return STORE_FAILED;
  if (replicas === 'not-master') return ROLE_LOST;
  if (replicas === 'timeout') return SLAVE_TIMEOUT;
  return disk === 'timeout' ? DISK_TIMEOUT : SENT;
}
