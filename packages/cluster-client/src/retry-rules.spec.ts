import { Requests } from '@batonmq/protocol';
import { RemotingError } from '@batonmq/remoting';
import { mayResend } from './retry-rules';

it.each([
  ['REQUEST_TIMEOUT', true],
  ['HEADER_TOO_LARGE', false],
  ['FRAME_TOO_LARGE', false],
] as const)('sends an idempotent request again after %s: %s', (code, expected) => {
  expect(mayResend(Requests.Heartbeat, new RemotingError(code, 'failed'))).toBe(expected);
});
