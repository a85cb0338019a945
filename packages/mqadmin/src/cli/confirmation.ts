import { BatonError } from '@batonmq/host';

/** Stops a command before it changes anything. `DRY_RUN` exits with 0. */
class Declined extends BatonError<'DRY_RUN' | 'CANCELLED'> {}

export interface ConfirmationOptions {
  readonly dryRun: boolean;
  readonly yes: boolean;
}

/** @throws Declined */
export async function confirm(what: readonly string[], { dryRun, yes }: ConfirmationOptions): Promise<void> {
  if (dryRun) throw new Declined('DRY_RUN', what.map((line) => `would ${line}`).join('\n'));
  // Scripts written for RocketMQ's tool do not expect a prompt.
  if (yes || !process.stdin.isTTY || !process.stderr.isTTY) return;
  // Loaded lazily, because most commands do not prompt.
  const { createInterface } = await import('node:readline/promises');
  using lines = createInterface({ input: process.stdin, output: process.stderr });
  const response = await lines.question(`This will ${what.join(',\nand ')}.\nContinue? [y/N] `);
  if (!/^y(es)?$/i.test(response.trim())) throw new Declined('CANCELLED', 'nothing was changed');
}
