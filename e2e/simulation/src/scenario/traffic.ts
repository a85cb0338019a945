import type { Prng } from '@batonmq/simulator';
import type { Disruptions } from '../model/disruptions';

/**
 * - `load`: producers and consumers run.
 * - `probe`: each producer runs until one operation is confirmed.
 * - `drain`: only consumers run.
 * - `idle`: nothing runs.
 */
export type Phase = 'load' | 'probe' | 'drain' | 'idle';

interface TrafficDeps {
  readonly random: Prng;
  readonly disruptions: Disruptions;
  has(setting: 'high-rate'): boolean;
  sleep(ms: number): Promise<void>;
  fail(violation: string): void;
}

const RETRY_PAUSE_MS = 60;
const CONSUMER_PAUSE_MS = 300;

/** Runs the producer and consumer loops of one workload. */
export class Traffic {
  phase: Phase = 'idle';
  confirmed = 0;
  private readonly producers: { hasProbed: boolean }[] = [];
  private readonly paused: (() => void)[] = [];

  constructor(private readonly deps: TrafficDeps) {}

  enter(phase: Phase): void {
    this.phase = phase;
    for (const producer of this.producers) producer.hasProbed = false;
    for (const resume of this.paused.splice(0)) resume();
  }

  hasProbed(): boolean {
    return this.producers.every(({ hasProbed }) => hasProbed);
  }

  produce(pauseMs: number, operation: () => Promise<boolean>): void {
    const { deps } = this;
    const producer = { hasProbed: false };
    this.producers.push(producer);
    const isActive = (): boolean => this.phase === 'load' || (this.phase === 'probe' && !producer.hasProbed);
    void this.repeat(isActive, async () => {
      const isProbe = this.phase === 'probe';
      const isConfirmed = await operation();
      producer.hasProbed = isProbe && isConfirmed;
      if (isConfirmed) this.confirmed++;
      else if (!deps.disruptions.since(0)) deps.fail('an operation failed before any fault');
      await deps.sleep(deps.random.between(0, 2 * pauseMs) + (isConfirmed ? 0 : RETRY_PAUSE_MS));
    });
  }

  consume(step: () => Promise<void>): void {
    void this.repeat(
      () => this.phase !== 'idle',
      async () => {
        await step();
        await this.deps.sleep(this.deps.random.between(0, CONSUMER_PAUSE_MS / (this.deps.has('high-rate') ? 20 : 1)));
      },
    );
  }

  private async repeat(isActive: () => boolean, step: () => Promise<void>): Promise<void> {
    try {
      for (;;) await (isActive() ? step() : new Promise<void>((resume) => this.paused.push(resume)));
    } catch (error) {
      this.deps.fail((error as Error).stack ?? String(error));
    }
  }
}
