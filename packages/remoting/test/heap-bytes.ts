import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');

/** The size of the heap after a full garbage collection. */
export const heapBytes = (): number => {
  runInNewContext('gc()');
  return process.memoryUsage().heapUsed;
};
