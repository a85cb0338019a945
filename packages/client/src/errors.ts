export { ClientError, responseCodeOf, succeeded, type ClientErrorCode } from '@batonmq/cluster-client';
export { abortedError, checkAborted } from '@batonmq/cluster-client';
