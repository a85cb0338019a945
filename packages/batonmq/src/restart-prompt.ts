import { textOf } from '@batonmq/host';
import type { NodeProcess } from './node-process';

const say = (line: string): void => void process.stderr.write(`${line}\n`);

/**
 * Reports each node that exits, and starts those nodes again when the user presses Enter. A restart is not automatic,
 * because users kill a broker to see the cluster without it.
 */
export class RestartPrompt {
  private isStopped = false;
  private readonly onInput = (): void => {
    this.ignoreInput();
    for (const node of this.nodes) if (!node.running) void this.restart(node);
  };

  constructor(private readonly nodes: readonly NodeProcess[]) {}

  start(): void {
    for (const node of this.nodes) void this.watch(node);
  }

  /** Call before stopping the nodes. */
  stop(): void {
    this.isStopped = true;
    this.ignoreInput();
  }

  private async watch(node: NodeProcess): Promise<void> {
    this.offerRestart(node, `${node.name} ${await node.whenExited()}; its log is ${node.logFile}`);
  }

  private async restart(node: NodeProcess): Promise<void> {
    try {
      await node.start();
    } catch (error) {
      return this.offerRestart(node, textOf(error));
    }
    say(`${node.name} is running again, pid ${node.pid}`);
    await this.watch(node);
  }

  private offerRestart(node: NodeProcess, problem: string): void {
    if (this.isStopped) return;
    say(`${problem}\nPress Enter to start ${node.name} again.`);
    process.stdin.off('data', this.onInput).on('data', this.onInput).resume();
  }

  /** Input is read only while a node is down, because a shell suspends a background job that reads its terminal. */
  private ignoreInput(): void {
    process.stdin.off('data', this.onInput).pause();
  }
}
