import type { Clock, Host } from '@batonmq/host';
import { HaError } from '../errors';
import { REPORT_BYTES } from '../wire/ha-codec';
import { OncePerMinute } from './once-per-minute';
import type { SlaveLink } from './slave-link';
import type { ProbeResult } from './replica-probe';

/** Timeout for the handshake, and again for the proof. */
const HANDSHAKE_TIMEOUT_MS = 1000;
/** After a process stall, timers fire before pending input is read, so the timeout is checked twice. */
const RECHECK_MS = 50;
/** For handshakes, reports, and proofs whose request had timed out before the connection was opened. */
const MAX_UNVERIFIED_BYTES = 16 << 10;

const REJECTION_REASONS: Record<Exclude<ProbeResult, 'shown'>, string> = {
  mute: 'that broker does not support link proofs, and access control is on: add its address to haTrustedAddresses',
  denied: 'that broker denies having opened the connection',
  moved: 'another replica responds at the registered address of that broker',
  silent: 'that broker does not respond at its registered address',
  'unknown-id': 'the controller does not know that id',
  'own-id': 'that is the id of this master',
};

const COPIED = 'was a store directory copied? two brokers must not share an identity';
const HINTS: Partial<Record<keyof typeof REJECTION_REASONS, string>> = {
  denied: COPIED,
  'own-id': COPIED,
  moved: 'the connection is accepted once the address points to that broker again',
};

/**
 * Verifies the replica id of HA connections. The handshake has no field for credentials, so the broker registered under
 * the id is sent a nonce to echo on its HA connection. Until then the connection receives no log data, its acks do not
 * count, and it does not replace an existing connection.
 */
export class LinkAuthenticator {
  /** Addresses accepted for brokers that do not support proofs. Default: all. */
  isTrusted: (remote: string) => boolean = () => true;
  private readonly proofs = new Map<SlaveLink, number>();
  private readonly linksByProof = new Map<number, SlaveLink>();
  private readonly input = new WeakMap<SlaveLink, { bytes: number; readonly earlierProbes: number }>();
  private startedProbes = 0;
  private finishedProbes = 0;
  private readonly logLimiter: OncePerMinute;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'random' | 'log'> & { readonly clock: Clock },
    private readonly probe: (id: number, proof: number) => Promise<ProbeResult>,
    /** Makes this the only connection for its replica id. */
    private readonly admit: (link: SlaveLink) => void,
  ) {
    this.logLimiter = new OncePerMinute(host.clock);
  }

  opened(link: SlaveLink): void {
    this.input.set(link, { bytes: 0, earlierProbes: this.finishedProbes });
    const isSilent = (): boolean => link.slaveId < 0 && !link.closed;
    this.host.timers.after(HANDSHAKE_TIMEOUT_MS, () => {
      if (isSilent()) this.host.timers.after(RECHECK_MS, () => isSilent() && link.close());
    });
  }

  /**
   * A slave also echoes the proofs for connections that forge its id, so each probe during the life of a link raises
   * its limit.
   * @throws HaError HA_PROTOCOL above the limit
   */
  countInput(link: SlaveLink, bytes: number): void {
    const input = this.input.get(link);
    if (input === undefined) return;
    input.bytes += bytes;
    if (input.bytes > MAX_UNVERIFIED_BYTES + (this.startedProbes - input.earlierProbes) * REPORT_BYTES) {
      throw new HaError('HA_PROTOCOL', `${link.remote} sent ${input.bytes} bytes before its identity was verified`);
    }
  }

  async check(link: SlaveLink): Promise<void> {
    const proof = this.host.random.bytes(6).readUIntBE(0, 6);
    this.proofs.set(link, proof);
    this.linksByProof.set(proof, link);
    this.startedProbes += 1;
    const result = await this.probe(link.slaveId, proof);
    this.finishedProbes += 1;
    if (!this.proofs.has(link)) return;
    if (result === 'mute' && this.isTrusted(link.remote)) {
      link.keepsEmptyEpochs = false;
      this.accept(link);
    } else if (result === 'shown') {
      this.host.timers.after(HANDSHAKE_TIMEOUT_MS, () => this.proofs.has(link) && this.reject(link, 'denied'));
    } else {
      this.reject(link, result);
    }
  }

  /** Accepts `link` if the proof was issued for it, or rejects the link it was issued for. Ignores unknown proofs. */
  proofReceived(link: SlaveLink, proof: number): void {
    const owner = this.linksByProof.get(proof);
    if (owner === link) this.accept(link);
    else if (owner?.slaveId === link.slaveId) this.reject(owner, 'denied');
  }

  /** Withdraws the link's proof. */
  forget(link: SlaveLink): void {
    const proof = this.proofs.get(link);
    if (proof !== undefined) this.linksByProof.delete(proof);
    this.proofs.delete(link);
  }

  private accept(link: SlaveLink): void {
    this.forget(link);
    this.admit(link);
  }

  private reject(link: SlaveLink, why: keyof typeof REJECTION_REASONS): void {
    this.forget(link);
    const { slaveId, remote } = link;
    if (this.logLimiter.due(why)) {
      const hint = HINTS[why];
      this.host.log.warn(
        { slave: slaveId, peer: remote, reason: REJECTION_REASONS[why], hint },
        'rejected an HA connection: replica identity not verified',
      );
    }
    link.close(
      new HaError('HA_UNTRUSTED_PEER', `${remote} claims to be broker ${slaveId}, but ${REJECTION_REASONS[why]}`),
    );
  }
}
