import type { Logger } from '../host';
import { Limits, defaultClientMemory } from '../limits';
import { nodeClock } from './clock';
import { totalMemoryBytes } from './machine';

// An import would compile to `require`, which fails in an ES module bundle of the client.
const { getHeapStatistics } = process.getBuiltinModule('node:v8');

/** The limits of a process that has the machine or container to itself. */
export const nodeLimits = (log: Logger): Limits =>
  new Limits({ clock: nodeClock, log }, defaultClientMemory(totalMemoryBytes()), getHeapStatistics().heap_size_limit);
