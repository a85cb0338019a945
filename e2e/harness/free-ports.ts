import { freePorts as reservePorts } from '@batonmq/host';

/** Returns the first of `count` consecutive free loopback ports, which are reserved against other suites too. */
export async function freePorts(count = 1): Promise<number> {
  const offsets = Array.from({ length: count }, (_, offset) => offset);
  const [first] = await reservePorts(1, offsets);
  return first as number;
}
