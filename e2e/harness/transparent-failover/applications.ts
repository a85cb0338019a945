import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { javaProgram } from '../client-programs';
import { builtGoPrograms } from '../go-programs';
import type { JavaArtifacts } from '../java-programs';
import { LineProgram, type ProgramEvent } from '../line-program';

export const MODES = ['unordered', 'ordered'] as const;
export type Mode = (typeof MODES)[number];

/** The impact of an incident on one producer and its consumer. */
export interface ClientImpact {
  acked: number;
  failed: number;
  /** Longest time a thread went without an ack. */
  pauseMs: number;
  /** Longest time the consumer went without a message. */
  quietMs: number;
  why: string[];
}

/** Sums of a whole run. */
export interface Totals {
  readonly mode: Mode;
  readonly acked: number;
  readonly failed: number;
  /** Acknowledged, and not consumed in the end. */
  readonly lost: number;
  /** Acknowledged, and consumed after a later one of the same key. */
  readonly disordered: number;
  readonly repeated: number;
}

type Start = (
  directory: string,
  args: readonly string[],
  onEvent: (event: ProgramEvent) => void,
) => Promise<LineProgram>;

const java =
  (artifacts: JavaArtifacts, settings = '', flags: readonly string[] = []): Start =>
  async (directory, args, onEvent) => {
    const start = await javaProgram(artifacts, directory, flags);
    const named = Object.fromEntries(args.map((arg) => arg.split('=') as [string, string]));
    return start('SteadyClient', { ...named, settings }, onEvent);
  };

/** Lets a producer reach a live replica within its retry budget and keep using it. See docs/evaluation/failover.md. */
const SHORT_TIMEOUTS = [
  'sendMsgMaxTimeoutPerRequest:1000,sendLatencyFaultEnable:true',
  ['-Dcom.rocketmq.remoting.client.connect.timeout=1000'],
] as const;

const oncePerSecond: Start = (directory, args, onEvent) =>
  java('client-5.5.1')(directory, [...args, 'threads=1', 'intervalMs=1000'], onEvent);

const go: Start = async (directory, args, onEvent) =>
  new LineProgram({
    name: 'go steady',
    command: join(await builtGoPrograms(), 'steady'),
    args,
    cwd: directory,
    env: { ...process.env, HOME: directory, ROCKETMQ_GO_LOG_LEVEL: 'fatal' },
    onEvent,
  });

/** Unmodified clients, by the name that the command line takes. */
export const clients: Readonly<Record<string, { readonly title: string; readonly start: Start }>> = {
  'java-5': { title: 'Java 5.5.1', start: java('client-5.5.1') },
  'java-5-slow': { title: 'Java 5.5.1, 1 send/s', start: oncePerSecond },
  'java-4': { title: 'Java 4.9.7', start: java('client-4.9.7') },
  go: { title: 'Go v2', start: go },
  'java-5-set': { title: 'Java 5.5.1, short timeouts', start: java('client-5.5.1', ...SHORT_TIMEOUTS) },
};

/** With all settings at their defaults. */
export const DEFAULT_CLIENTS = ['java-5', 'java-4', 'go'];

const MAX_STARTS = 5;

/** A client program that continuously sends and consumes ordered and unordered messages. */
export class Application {
  readonly sums: Totals[] = [];
  private notices = this.blank();
  private program: LineProgram | undefined;

  constructor(readonly client: string) {}

  /** The topics that it needs. */
  get topics(): [string, string] {
    return [`orders-${this.client}`, `steps-${this.client}`];
  }

  /** Resolves when both producers have acknowledgements. */
  async start(directory: string, namesrv: string): Promise<void> {
    const home = join(directory, this.client);
    mkdirSync(home, { recursive: true });
    const [topic, orderedTopic] = this.topics;
    const { start } = clients[this.client] as { start: Start };
    let flows = (): void => {};
    const flowing = new Promise<void>((resolve) => {
      flows = resolve;
    });
    const args = [`namesrv=${namesrv}`, `topic=${topic}`, `orderedTopic=${orderedTopic}`];
    // A client fails to start if a name server does not respond within 3 s, which happens on a busy machine.
    for (let attempt = 1; this.program === undefined; attempt++) {
      const program = await start(home, args, (event) => {
        this.onEvent(event);
        if (MODES.every((mode) => this.notices[mode].acked > 0)) flows();
      });
      try {
        await program.first('ready', 60_000);
        this.program = program;
      } catch (error) {
        program.kill();
        if (attempt === MAX_STARTS) throw error;
      }
    }
    await Promise.race([flowing, this.program.end()]);
  }

  /** Returns and resets the counters. */
  take(): Record<Mode, ClientImpact> {
    const { notices } = this;
    this.notices = this.blank();
    return notices;
  }

  /** Resolves when its consumers have got everything, or have waited for two minutes. */
  stop(): Promise<void> {
    return this.program?.stop(60_000) ?? Promise.resolve();
  }

  kill(): void {
    this.program?.kill();
  }

  private blank(): Record<Mode, ClientImpact> {
    const none = (): ClientImpact => ({ acked: 0, failed: 0, pauseMs: 0, quietMs: 0, why: [] });
    return { unordered: none(), ordered: none() };
  }

  private onEvent({ event, mode, ...fields }: ProgramEvent): void {
    const notice = this.notices[mode as Mode];
    if (event === 'failed') notice.why.push(String(fields['why']));
    if (event === 'end') this.sums.push({ mode, ...fields } as unknown as Totals);
    if (event !== 'tick') return;
    notice.acked += Number(fields['acked']);
    notice.failed += Number(fields['failed']);
    notice.pauseMs = Math.max(notice.pauseMs, Number(fields['pauseMs']));
    notice.quietMs = Math.max(notice.quietMs, Number(fields['quietMs']));
  }
}
