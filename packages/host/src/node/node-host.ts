import { Diagnostics } from '../diagnostics';
import type { Host, Logger } from '../host';
import { nodeClock, nodeKeepAlive, nodeRandom, nodeTimers } from './clock';
import { NodeFiles } from './files';
import { nodeHalt } from './halt';
import { consoleLog } from './log';
import { nodeCipher } from './cipher';
import { nodeChecksums, nodeCompression, nodeMachine } from './machine';
import { NodeNetwork } from './network';
import { nodeLimits } from './node-limits';
import { checkNodeVersion } from './node-version';
import { nodeWatchdog } from './watchdog';

/**
 * Creates a Host backed by Node.js and the real machine.
 * @param output default: level `info` and above to standard error
 * @throws HostError OLD_NODE before Node.js 26
 * @example
 * const host = nodeHost(consoleLog('warn'));
 * host.files.replace('/var/lib/app/state.json', '{}');
 */
export function nodeHost(output: Logger = consoleLog()): Host {
  checkNodeVersion();
  const diagnostics = new Diagnostics(nodeClock);
  const log = diagnostics.watch(output);
  const limits = nodeLimits(log);
  return {
    clock: nodeClock,
    timers: nodeTimers(log),
    random: nodeRandom,
    files: new NodeFiles(log),
    network: new NodeNetwork(log, { limits }),
    limits,
    checksums: nodeChecksums,
    compression: nodeCompression,
    cipher: nodeCipher,
    machine: nodeMachine(),
    log,
    diagnostics,
    halt: nodeHalt(log),
    keepAlive: nodeKeepAlive,
    watchdog: nodeWatchdog(log),
  };
}
