// Jest setup: a test fails if a process of a LocalCluster or a Deployment logs an error that the suite did not declare.
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { ServerProcess } from '../deployment';

const MAX_LINES = 20;
const ERROR_LEVEL = /"level":[56]0\b/;
const allowed: RegExp[] = [];
/** By path. Files stay open, because tests remove their directories before the check runs. */
const logs = new Map<string, { readonly fd: number; partialLine: string }>();

/** Allows matching error lines for the rest of the suite: processes often outlive the test that injected a fault. */
export function allowErrorLogs(...patterns: RegExp[]): void {
  allowed.push(...patterns);
}

function watch(path: string): void {
  if (!logs.has(path)) logs.set(path, { fd: openSync(path, 'a+'), partialLine: '' });
}

const isUnexpected = (line: string): boolean => ERROR_LEVEL.test(line) && !allowed.some((one) => one.test(line));

/** @throws Error listing the unexpected lines since the previous call */
export function checkErrorLogs(): void {
  const unexpected = [...logs].flatMap(([path, log]) => {
    const lines = (log.partialLine + readFileSync(log.fd, 'utf8')).split('\n');
    log.partialLine = lines.pop() ?? '';
    return lines.filter(isUnexpected).map((line) => `${path}: ${line}`);
  });
  if (unexpected.length > 0) {
    throw new Error(`unexpected error logs (see allowErrorLogs):\n${unexpected.slice(0, MAX_LINES).join('\n')}`);
  }
}

const startCluster = LocalCluster.prototype.start;
LocalCluster.prototype.start = async function (this: LocalCluster, ...args) {
  await startCluster.apply(this, args);
  for (const { logFile } of this.nodes) watch(logFile);
};

const startPart = ServerProcess.prototype.start;
ServerProcess.prototype.start = function (this: ServerProcess) {
  watch(join(this.directory, 'log'));
  return startPart.call(this);
};

afterEach(checkErrorLogs);
afterAll(() => {
  try {
    checkErrorLogs();
  } finally {
    for (const { fd } of logs.values()) closeSync(fd);
  }
});
