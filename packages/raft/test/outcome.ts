import { codeOf } from '@batonmq/host';

/** Shows how a call has ended, without waiting for it. */
export class Outcome {
  /** `pending`, `resolved`, or the code of the error. */
  state = 'pending';

  static of(promise: Promise<unknown>): Outcome {
    const outcome = new Outcome();
    promise.then(outcome.resolve, outcome.reject);
    return outcome;
  }

  readonly resolve = (): void => {
    this.state = 'resolved';
  };

  readonly reject = (error: unknown): void => {
    this.state = String(codeOf(error));
  };
}
