import { BROKER_WAIT_MS, type BrokerWait } from '@batonmq/admin/internals';
import type { Context } from './subcommand';

/**
 * Begins the wait that precedes a change at brokers. Scripts often run a command as soon as a port is open. Call it
 * once per command, because each wait has its own time limit.
 */
export const brokerWait = ({ admin, printNote }: Context): BrokerWait =>
  admin.brokerWait(({ what, reason }) =>
    printNote(`mqadmin: waiting up to ${BROKER_WAIT_MS / 1000} s for ${what}: ${reason}`),
  );
