import type { Admin } from '@batonmq/admin';
import { counted } from '../output/counted';
import { alignedLines, type View } from '../output/view';

type ElectionPreview = Awaited<ReturnType<Admin['controllers']['previewElection']>>;

const LACKS_EPOCH = 'it lacks everything that was written in later epochs, even if its log is longer';

/**
 * Explains why the estimated loss is only a lower bound, if it is. Log ends come from heartbeats, so a controller that
 * became active after a replica failed does not know what that replica has.
 */
function whyLossIsUnknown({ candidates }: ElectionPreview): string | undefined {
  const silent = candidates.filter(({ inSync, alive, maxOffset }) => inSync && !alive && maxOffset < 0);
  if (silent.length === 0) return undefined;
  const addresses = silent.map(({ address }) => address).join(', ');
  return `the active controller does not know how much the SyncStateSet has stored on ${addresses}`;
}

/** Says what an unclean election of the replica would lose. */
export function lossOf(preview: ElectionPreview, brokerId: number): string {
  const lost = preview.candidates.find((one) => one.brokerId === brokerId)?.lostBytes;
  const reason = whyLossIsUnknown(preview) ?? (lost === undefined ? LACKS_EPOCH : undefined);
  return reason === undefined
    ? `${lost} bytes of messages that another replica has are lost`
    : `an unknown number of messages are lost: ${reason}`;
}

/** Lists the election candidates with their max offsets and the messages that each lacks, by topic. */
export async function previewOf(admin: Admin, brokerName: string): Promise<View> {
  const preview = await admin.electionImpact(brokerName);
  const { candidates, highestOffset, bytesOnlyOnDeadReplicas: unknown } = preview;
  const reason = whyLossIsUnknown(preview);
  const lostText = (bytes: number | undefined): string | number => {
    if (bytes === undefined) return 'unknown';
    return reason === undefined ? bytes : `>=${bytes}`;
  };
  return {
    json: preview,
    lines: [
      `#MasterBrokerId\t${preview.masterBrokerId ?? 'null'}`,
      `#MasterEpoch\t${preview.masterEpoch}`,
      ...alignedLines(
        ['#BID', '#Addr', '#Alive', '#In Sync', '#Epoch', '#Max Offset', '#Lost Bytes', '#Elected'],
        candidates.map((one) => [
          one.brokerId,
          one.address,
          String(one.alive),
          String(one.inSync),
          one.epoch,
          one.maxOffset,
          one.maxOffset < 0 ? '-' : lostText(one.lostBytes),
          one.elected,
        ]),
      ),
      ...candidates.flatMap(({ brokerId, maxOffset, lostMessages }) =>
        Object.entries(lostMessages).map(
          ([topic, count]) =>
            `with ${brokerId}, ${counted(count, 'message')} of ${topic} ${count === 1 ? 'is' : 'are'} lost (log from ${maxOffset} to ${highestOffset})`,
        ),
      ),
      ...candidates
        .filter(({ alive, lostBytes }) => alive && lostBytes === undefined)
        .map(({ brokerId }) => `with ${brokerId}, the loss is unknown: ${LACKS_EPOCH}`),
      ...(unknown === 0
        ? []
        : [
            `at least the last ${unknown} bytes are only on replicas that are down: start them instead, or export the messages when they are back`,
          ]),
      ...(reason === undefined ? [] : [`an unclean election can lose more than is shown: ${reason}`]),
    ],
  };
}
