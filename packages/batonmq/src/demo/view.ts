import type { ReplicaGroup } from '@batonmq/admin';
import { replicaName } from '../local-cluster';
import type { DemoOptions, DemoResult } from './demo';
import type { MessageCounts } from './message-counts';

const POLL_MS = 150;
/** Without a terminal a line per second is enough for a log. */
const QUIET_EVERY = 7;

/** The live status line, on standard error. */
export class LiveView {
  private round = 0;
  private stopped = false;

  constructor(
    private readonly group: () => Promise<ReplicaGroup | undefined>,
    private readonly counts: MessageCounts,
  ) {}

  start(): void {
    void this.loop();
  }

  stop(): void {
    this.stopped = true;
    if (process.stderr.isTTY) process.stderr.write('\r\x1b[K');
  }

  /** Prints a permanent line. */
  print(text: string): void {
    process.stderr.write(`${process.stderr.isTTY ? '\r\x1b[K' : ''}${text}\n`);
  }

  private async loop(): Promise<void> {
    while (!this.stopped) {
      const line = lineOf(await this.group(), this.counts);
      if (this.stopped) return;
      if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${line.slice(0, (process.stderr.columns ?? 120) - 1)}`);
      else if (this.round++ % QUIET_EVERY === 0) process.stderr.write(`  ${line}\n`);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS).unref());
    }
  }
}

function lineOf(group: ReplicaGroup | undefined, counts: MessageCounts): string {
  const traffic = `sent ${counts.sent}  acknowledged ${counts.acknowledged}  consumed ${counts.consumed}`;
  if (group === undefined) return `no active controller  ${traffic}`;
  const { masterBrokerId, masterEpoch, inSync, notInSync } = group;
  const master = masterBrokerId === undefined ? 'no master' : `master ${replicaName(masterBrokerId)}`;
  return `epoch ${masterEpoch}  ${master}  ${inSync.length} of ${inSync.length + notInSync.length} in sync  ${traffic}`;
}

export function printStart({ nameServers, brokers, directory }: Omit<DemoOptions, 'failovers'>): void {
  const servers = nameServers === 1 ? 'name server with a controller' : 'name servers with controllers';
  process.stderr.write(
    `starting ${nameServers} ${servers} and ${brokers} broker${brokers === 1 ? '' : 's'} in ${directory}\n`,
  );
}

export function printTable(result: DemoResult): void {
  const cell = (value: string | number, width: number): string => String(value).padStart(width);
  const out = (line: string): boolean => process.stdout.write(`${line}\n`);
  out('');
  out('failover  killed      elected     epoch  kill to first ack  kill to route  restart to in sync');
  result.failovers.forEach((one, index) => {
    const times = `${cell(`${one.toFirstAckMs} ms`, 17)}${cell(`${one.toRouteMs} ms`, 15)}${cell(`${one.toBackInSyncMs} ms`, 20)}`;
    out(`${cell(index + 1, 8)}  ${one.killed.padEnd(12)}${one.elected.padEnd(12)}${cell(one.epoch, 5)}  ${times}`);
  });
  out('');
  const { sent, acknowledged, consumed, lost, duplicated, clusterUpMs } = result;
  out(
    `cluster up in ${clusterUpMs} ms; sent ${sent}, acknowledged ${acknowledged}, consumed ${consumed}, lost ${lost}, duplicated ${duplicated}`,
  );
}
