import type { Cancel, Timers } from '@batonmq/host';
import { ResponseCode, type Response } from '@batonmq/remoting';

/**
 * Sends a request to groups in turn until one succeeds, so that a group that hangs delays the response by `staggerMs`
 * at most. The next group is asked as soon as one has failed.
 * @param staggerMs 0 asks all groups at once; Infinity never asks two at a time
 * @returns the first successful response, otherwise the last one
 * @throws the last error, if no group responded
 */
export function firstSuccess(
  timers: Timers,
  brokerNames: readonly string[],
  staggerMs: number,
  invoke: (brokerName: string) => Promise<Response>,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    const waiting = [...brokerNames];
    let unfinished = waiting.length;
    let rejection: Response | undefined;
    let cancel: Cancel = () => {};

    const onFailure = (error?: unknown): void => {
      if (--unfinished > 0) askNext();
      else if (rejection === undefined) reject(error);
      else resolve(rejection);
    };

    const onResponse = (response: Response): void => {
      if (response.code !== ResponseCode.SUCCESS) {
        rejection = response;
        return onFailure();
      }
      waiting.length = 0;
      cancel();
      resolve(response);
    };

    const askNext = (): void => {
      cancel();
      for (const name of waiting.splice(0, staggerMs === 0 ? Infinity : 1)) invoke(name).then(onResponse, onFailure);
      if (waiting.length > 0 && staggerMs !== Infinity) cancel = timers.after(staggerMs, askNext);
    };

    if (unfinished === 0) resolve({ code: ResponseCode.SYSTEM_ERROR, remark: 'no broker is known' });
    askNext();
  });
}
