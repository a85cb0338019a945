/** One message, as one consumer group reads it. */
export interface GroupMessage {
  readonly topic: string;
  readonly group: string;
  readonly queueId: number;
  readonly offset: number;
}

/** What pop's checkpoints say about a message; see `Requests.GetDeliveryFacts`. */
export type PopState = 'in-flight' | 'delivered' | 'none' | 'unknown';

export type PopLookup = (message: GroupMessage) => Promise<PopState>;
