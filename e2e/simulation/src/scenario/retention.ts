import { RequestCode } from '@batonmq/remoting';
import { expectOk, expectOkAfterFaults, type WireClient } from '../clients/wire-client';
import type { Environment } from './environment';
import { TIME_SKIP_MS } from './settings';

const FILLER = Buffer.alloc(7000);
/** Longer than the interval of the checkpoints that deletion waits for. */
const ATTEMPTS = 7;

/**
 * Lets the retention time pass by moving every wall clock at once, which costs far less than simulating an hour of
 * heartbeats, and then has the brokers delete what has expired.
 * @returns whether every replica deleted a segment; pending timers may rightly prevent that
 */
export async function expireLog(environment: Environment, admin: WireClient): Promise<boolean> {
  const { world, brokers, master } = environment.cluster;
  const { fileSize = 0 } = master?.service?.store.log ?? {};
  const end = master?.service?.store.log.maxOffset() ?? 0;
  // The newest segment is never deleted.
  await expectOkAfterFaults(() => admin.createTopic('filler'));
  for (let at = end % fileSize; at <= fileSize; at += FILLER.length) await expectOk(admin.send('filler', FILLER));

  world.note('the retention time passes');
  world.shiftWallClocks(TIME_SKIP_MS);
  environment.expiredUntilMs = world.now();
  environment.history.forgetMessages();
  const deletedUpTo = (): number => Math.min(...brokers.map(({ service }) => service?.store.log.minOffset() ?? 0));
  for (let attempt = 0; attempt < ATTEMPTS && deletedUpTo() < end; attempt++) {
    await environment.sleep(1000);
    for (const { address } of brokers) {
      await expectOkAfterFaults(() => admin.to(address).call(RequestCode.DELETE_EXPIRED_COMMITLOG));
    }
  }
  world.note(`the log is deleted up to ${deletedUpTo()} of ${end}`);
  return deletedUpTo() > 0;
}
