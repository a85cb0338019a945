import { TestProcess, type TestProcessOptions } from './test-process';

/** The network a local process runs in: loopback or a network namespace. */
export class NetworkLocation {
  /** @param within a command prefix such as `ip netns exec NAME` */
  constructor(
    readonly host: string,
    private readonly within: readonly string[] = [],
  ) {}

  start(command: readonly string[], options: TestProcessOptions): TestProcess {
    return new TestProcess([...this.within, ...command], options);
  }
}

export const LOOPBACK = new NetworkLocation('127.0.0.1');
