import type { Cancel, Logger } from '@batonmq/host';
import { Listeners } from '@batonmq/host/internals';
import type { BrokerRole } from './role';

/** The role that a broker has taken. */
export interface RoleChange {
  /** `none` while the group has no master, and after this broker has stopped being master. */
  readonly role: 'none' | 'master' | 'slave';
  /** The id that clients and name servers see: 0 for the master. Without a role, the last one. */
  readonly brokerId: number;
  /** The latest master epoch that this broker knows. */
  readonly epoch: number;
}

/** Tells users about role changes. */
export class RoleEvents {
  private readonly listeners: Listeners<RoleChange>;
  private last: RoleChange | undefined;

  constructor(log: Logger) {
    this.listeners = new Listeners(log, 'role change');
  }

  add(listener: (change: RoleChange) => void): Cancel {
    return this.listeners.add(listener);
  }

  /** Emits the role, unless it is the one that was emitted last. */
  announce({ current: role, brokerId, epoch }: BrokerRole): void {
    const { last } = this;
    if (last?.role === role && last.brokerId === brokerId && last.epoch === epoch) return;
    this.last = Object.freeze({ role, brokerId, epoch });
    this.listeners.emit(this.last);
  }
}
