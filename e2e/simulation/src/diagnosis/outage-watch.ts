import type { Environment } from '../scenario/environment';
import { isAboutOutage } from './is-about-outage';
import { summaryOf, type OperatorMachine } from './operator-machine';

/** The outage after which `doctor` must report it. */
export const OUTAGE_MS = 30_000;
/** Most rounds are over before the watch begins, so they cost nothing, and their logs stay as quiet as planned. */
const BEGIN_AFTER_MS = 6000;
const SEND_INTERVAL_MS = 2000;

/**
 * Checks during one round that `doctor` reports every outage of a group. It demands a critical finding, because most
 * faults also cause a major one, such as a dead replica, which would hide a missing diagnosis of the outage itself.
 */
export class OutageWatch {
  /** The outages that lasted long enough to be judged. */
  judged = 0;
  private isOver = false;

  constructor(
    private readonly environment: Environment,
    private readonly machine: OperatorMachine,
  ) {}

  start(): void {
    for (const group of this.environment.groups.keys()) {
      this.watch(group).catch((error: Error) => this.environment.fail(`doctor failed: ${error.stack}`));
    }
  }

  stop(): void {
    this.isOver = true;
  }

  private async watch(group: string): Promise<void> {
    const { environment, machine } = this;
    const { world } = environment.cluster;
    // An outage that is in progress when the watch begins counts from the start of the round.
    let servedMs = world.now();
    await environment.sleep(BEGIN_AFTER_MS);
    while (!this.isOver) {
      if (await machine.send(group)) {
        servedMs = world.now();
      } else if (world.now() - servedMs >= OUTAGE_MS) {
        await this.judge(group);
        servedMs = world.now();
      }
      await environment.sleep(SEND_INTERVAL_MS);
    }
  }

  private async judge(group: string): Promise<void> {
    const { environment, machine } = this;
    const findings = await machine.doctor();
    // Without name servers, a client finds the master of no group, and `doctor` cannot tell which ones still serve.
    const isReported = findings
      .filter(isAboutOutage)
      .some(({ kind, what }) => what.includes(group) || kind === 'name-servers-down');
    // The outage may have ended while `doctor` ran. The first send after it can still meet a broken connection.
    if (!isReported && !(await machine.send(group)) && !(await machine.send(group))) {
      environment.fail(`silent outage: ${group} acknowledges no sends, but doctor reports ${summaryOf(findings)}`);
    }
    this.judged++;
  }
}
