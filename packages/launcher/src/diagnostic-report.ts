import { getHeapStatistics } from 'node:v8';
import type { Logger } from '@batonmq/host';
import { version } from './version';

/** What else a SIGQUIT does. A supervisor passes it on, because its own process id is the one that operators know. */
export const quitListeners = new Set<() => void>();

/** Logs a report on SIGQUIT, which operators send to a JVM for a thread dump. By default it would end the process. */
export function reportOnQuit(log: Logger): void {
  process.on('SIGQUIT', () => {
    log.warn(diagnosticReport(), 'diagnostic report');
    for (const listener of quitListeners) listener();
  });
}

/**
 * Node.js's own report would not do: it has the environment and the command line, which can contain secrets, and some
 * releases block on a DNS lookup for each socket.
 */
function diagnosticReport(): Record<string, unknown> {
  const activeResources: Record<string, number> = {};
  for (const type of process.getActiveResourcesInfo()) activeResources[type] = (activeResources[type] ?? 0) + 1;
  return {
    version: version(),
    node: process.version,
    uptimeSeconds: Math.round(process.uptime()),
    eventLoop: performance.eventLoopUtilization(),
    activeResources,
    memory: process.memoryUsage(),
    heap: getHeapStatistics(),
    resourceUsage: process.resourceUsage(),
  };
}
