import { startOffsetOf } from '@batonmq/broker-store/internals';
import type { Files } from '@batonmq/host';
import { NODE_BYTES, NodeView, type TimerNode } from './timer-node';

const NODES_PER_READ = 20_000;

/**
 * Yields the nodes of a timer log in the order in which they were written, whichever broker wrote them. A file ends at
 * its first invalid node. Each node is valid until the next one.
 * @throws HostError
 */
export function* scanTimerLog(files: Files, directory: string): Generator<TimerNode, void> {
  const window = Buffer.allocUnsafeSlow(NODES_PER_READ * NODE_BYTES);
  const node = new NodeView();
  for (const name of files.list(directory).filter((one) => startOffsetOf(one) !== undefined)) {
    const file = files.open(`${directory}/${name}`, 'read');
    try {
      for (let position = 0, at = window.length; at === window.length; position += at) {
        const length = file.readSync(window, 0, window.length, position);
        for (at = 0; node.read(window, at, length) === 'node'; at += NODE_BYTES) yield node;
      }
    } finally {
      file.close();
    }
  }
}
