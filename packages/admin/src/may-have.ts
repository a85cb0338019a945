import type { BrokerLocation } from './cluster';

/**
 * The masters that have a topic or group, or that could not be asked. A change then fails at the latter and reports
 * them, but is still applied to the others.
 */
export async function mayHave(
  masters: readonly BrokerLocation[],
  find: (address: string) => Promise<object | undefined>,
): Promise<BrokerLocation[]> {
  const found = await Promise.allSettled(masters.map(({ address }) => find(address)));
  const [first] = found;
  if (first?.status === 'rejected' && found.every(({ status }) => status === 'rejected')) throw first.reason;
  return masters.filter((_, at) => found[at]?.status === 'rejected' || found[at]?.value !== undefined);
}
