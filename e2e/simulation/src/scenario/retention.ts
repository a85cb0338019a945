import type { Broker } from '@batonmq/broker';
import { RequestCode } from '@batonmq/remoting';
import type { SimulatedNode } from '@batonmq/testing';
import { expectOk, expectOkAfterFaults, type WireClient } from '../clients/wire-client';
import { inspecting } from './cold-store';
import type { Environment } from './environment';
import { ROLL_WINDOW_MS } from './settings';

export const FILLER_TOPIC = 'filler';
const FILLER = Buffer.alloc(7000);
/** Deletion waits for checkpoints, snapshots, uploads and compaction, which all run at intervals. */
const DELETION_LIMIT_MS = 90_000;
/** Longer than the interval of the checkpoints. A run that may keep its files goes on after this time. */
const EXCUSED_LIMIT_MS = 7000;
const ATTEMPT_MS = 1000;

/**
 * Completes the newest file of the log, which is never deleted. Call it when all work has been done.
 * @returns the offset below which nothing is pending, so that all files there must be deleted when they expire
 */
export async function sealLog(environment: Environment, admin: WireClient): Promise<number> {
  const { cluster } = environment;
  const { log } = (cluster.master!.service as Broker).store;
  await expectOkAfterFaults(() => admin.createTopic(FILLER_TOPIC));
  const end = log.maxOffset();
  const inLastFile = end % log.fileSize;
  for (let at = inLastFile; at <= log.fileSize; at += FILLER.length) await expectOk(admin.send(FILLER_TOPIC, FILLER));
  const sealedEnd = end - inLastFile + log.fileSize;
  // The age of a file counts from its last write, which comes later on a slave.
  const hasCopied = ({ service }: SimulatedNode<Broker>): boolean =>
    (service?.store.log.writtenOffset() ?? 0) > sealedEnd;
  await environment.until('all replicas have completed the file', () => cluster.brokers.every(hasCopied));
  return sealedEnd;
}

/**
 * Lets `skipMs` pass by moving every wall clock at once, which costs far less than simulating the heartbeats of that
 * time. Then has the brokers delete what has expired, and reports each replica that keeps a file below `sealedEnd`.
 *
 * What is pending follows from the workloads, and not from the brokers' retention holds, because a hold can be wrong.
 * @returns whether every replica has deleted those files
 */
export async function expireLog(
  environment: Environment,
  admin: WireClient,
  { sealedEnd, skipMs }: { readonly sealedEnd: number; readonly skipMs: number },
): Promise<boolean> {
  const { cluster, disruptions } = environment;
  const { world, brokers } = cluster;
  world.note(`${skipMs} ms pass`);
  world.shiftWallClocks(skipMs);
  environment.expiredUntilMs = world.now();
  environment.history.forgetMessages();

  // A clock that was ahead leaves timers that are not due yet. They move to the end of the log once per roll window.
  const timersPendingMs = disruptions.since(0, 'clock') ? ROLL_WINDOW_MS : 0;
  const isExcused = skipMs <= Math.max(timersPendingMs, environment.pendingForMs);
  const deadlineMs = world.now() + (isExcused ? EXCUSED_LIMIT_MS : DELETION_LIMIT_MS);
  const keeping = (): SimulatedNode<Broker>[] =>
    brokers.filter(({ service }) => (service?.store.log.minOffset() ?? 0) < sealedEnd);
  while (keeping().length > 0 && world.now() < deadlineMs) {
    await environment.sleep(ATTEMPT_MS);
    for (const { address } of brokers) {
      await expectOkAfterFaults(() => admin.to(address).call(RequestCode.DELETE_EXPIRED_COMMITLOG));
    }
  }
  for (const node of isExcused ? [] : keeping()) {
    const holds = inspecting(cluster, () => node.service?.store.retention.below(sealedEnd)) ?? [];
    const heldBy = holds.map(({ name }) => name).join(', ') || 'nothing';
    environment.fail(`expired files are deleted: ${node.name} keeps the log below ${sealedEnd}, held by ${heldBy}`);
  }
  return keeping().length === 0;
}
