import { timerWeightOf } from '@batonmq/broker/internals';
import { decodeMessage } from '@batonmq/message';
import { recordsOf } from '../read/pop-accumulator';

/** What a checkpoint takes of its user's timer share: itself, and an ack or a retry of each of its stored records. */
export function checkpointWeight(records: readonly Buffer[]): number {
  let weight = 1;
  for (const bytes of records)
    for (const { at } of recordsOf(bytes)) {
      const { body, properties } = decodeMessage(bytes, at);
      weight += timerWeightOf(body.length, properties.length);
    }
  return weight;
}
