import { BatonError } from '@batonmq/host';

/**
 * NO_SUCH_NODE: unknown node name. TIMEOUT: a wait expired. BAD_OPTION: an option is invalid, or a node is already
 * running or failed to stop.
 */
export type TestingErrorCode = 'NO_SUCH_NODE' | 'TIMEOUT' | 'BAD_OPTION';

/** Thrown by the test clusters. Branch on `code`. */
export class TestingError extends BatonError<TestingErrorCode> {}
