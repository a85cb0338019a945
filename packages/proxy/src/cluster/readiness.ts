import { textOf } from '@batonmq/host';
import type { Brokers } from './brokers';

/** Why a proxy can serve nobody; undefined while it knows a master. */
export async function notReady(brokers: Pick<Brokers, 'names' | 'refresh'>): Promise<string | undefined> {
  // For the next question, and not waited for: without name servers the brokers that are known still serve.
  brokers.refresh().catch(() => {});
  try {
    return (await brokers.names()).length > 0 ? undefined : 'the name servers know no broker that is master';
  } catch (error) {
    return textOf(error);
  }
}
