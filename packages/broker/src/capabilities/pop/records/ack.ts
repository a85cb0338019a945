import { pointIdOf, recordOf, nonNegativeInteger, type CheckpointId } from './check-point';

/** Acknowledges messages of one checkpoint. */
export interface Ack extends CheckpointId {
  /** Queue offsets. */
  readonly offsets: readonly number[];
}

/** Encodes in the Java broker's format: AckMsg for one message, BatchAckMsg for several. */
export function encodeAck(ack: Ack): Buffer {
  const { offsets, brokerName, group, topic, popTime, queueId, startOffset } = ack;
  const acked = offsets.length === 1 ? `"ao":${offsets[0]}` : `"ao":-1,"aol":[${offsets.join(',')}]`;
  return Buffer.from(
    `{${acked},"bn":${JSON.stringify(brokerName)},"c":${JSON.stringify(group)},"pt":${popTime},"q":${queueId},` +
      `"so":${startOffset},"t":${JSON.stringify(topic)}}`,
  );
}

/** Decodes AckMsg or BatchAckMsg, with short or long field names; undefined if malformed. */
export function decodeAck(body: Buffer): Ack | undefined {
  const json = recordOf(body);
  const id = pointIdOf(json, nonNegativeInteger(json['so'] ?? json['startOffset'] ?? 0));
  if (id === undefined) return undefined;
  const list = json['aol'] ?? json['ackOffsetList'];
  const acked: unknown[] = Array.isArray(list) ? list : [json['ao'] ?? json['ackOffset']];
  return Object.assign(id, {
    offsets: acked.filter((offset): offset is number => nonNegativeInteger(offset) !== undefined),
  });
}
