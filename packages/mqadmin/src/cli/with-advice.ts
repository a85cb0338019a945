import { responseCodeOf } from '@batonmq/admin';
import { codeOf, textOf } from '@batonmq/host';

/** Adds to an error how far a command has come. The exit code stays that of the cause. */
export const withAdvice = (cause: unknown, advice: string, prefix = ''): Error =>
  Object.assign(new Error(`${prefix}${textOf(cause)}; ${advice}`, { cause }), {
    code: codeOf(cause),
    responseCode: responseCodeOf(cause),
  });
