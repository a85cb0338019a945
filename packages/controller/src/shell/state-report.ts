import type { Host } from '@batonmq/host';
import type { Consensus } from '../consensus';
import { stateDigest } from '../core/state-digest';
import type { ControllerStateMachine } from '../core/state-machine';

/**
 * The command stays in the log, so no action of an operator could end the report. If the exception has made this
 * controller differ from the others, the digests show that for as long as it lasts.
 */
const FAILURE_REPORTED_MS = 60 * 60_000;

/** What a controller tells `doctor` and `isSafeToStop` about its copy of the replicated state. */
export class StateReport {
  private failure: { readonly text: string; readonly atMs: number } | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'checksums' | 'log'>,
    private readonly machine: ControllerStateMachine,
    private readonly consensus: Pick<Consensus, 'status'>,
  ) {
    machine.onFailure(({ index, kind, brokerName, error }) => {
      host.log.error({ index, kind, brokerName, error }, 'failed to apply a committed command');
      this.failure = { text: `${kind} of ${brokerName} at index ${index}: ${error}`, atMs: host.clock.monotonicMs() };
    });
  }

  /** The fields of the response to 1005. @param digestIndex the log index for which a digest is wanted, if any */
  fields(digestIndex: number | undefined) {
    const { failure, host } = this;
    const { appliedIndex, needsNewerRelease } = this.consensus.status();
    const isRecent = failure !== undefined && host.clock.monotonicMs() - failure.atMs < FAILURE_REPORTED_MS;
    const canCompare = digestIndex !== undefined && appliedIndex !== undefined && needsNewerRelease !== true;
    const state = canCompare ? this.machine.stateAt(digestIndex, appliedIndex) : undefined;
    return {
      appliedIndex,
      stateDigest: state && stateDigest(host.checksums, state),
      applyFailure: isRecent ? failure.text : undefined,
      needsNewerRelease: needsNewerRelease || undefined,
    };
  }
}
