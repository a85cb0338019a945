import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { codeOf, type Cancel } from '@batonmq/host';

const POLL_MS = 200;

/**
 * Calls `stop` once if `npx` has started this process as `command`, and has ended. npm runs a command through `sh -c`
 * and forwards signals only to that shell, which may end without passing them on. Does nothing in a process that was
 * started in any other way, which is expected to outlive its parent, or if a hangup ends `nohup npx`.
 */
export function onNpxExit(command: string, stop: () => void): Cancel {
  // A process with an IPC channel is a child of one of our own programs, and already ends with it.
  if (process.channel !== undefined || !isCommandOfNpx(command, process.env)) return () => {};

  const parent = process.ppid;
  // Some shells replace themselves with the command, and others stay between npm and this process.
  const isUnderShell = commandLineOf(parent)?.[1] === '-c';
  const npm = isUnderShell ? parentOf(parent) : parent;
  // npm may have ended while this process was loading. In a container, however, npm itself can be process 1.
  const wasOrphaned = npm === 1 && commandLineOf(1)?.[0]?.startsWith('npm') !== true;
  const hasEnded = (): boolean =>
    wasOrphaned || process.ppid !== parent || !exists(parent) || (isUnderShell && hasOtherParent(parent, npm));

  let hadEnded = false;
  const timer = setInterval(() => {
    // Waiting for one more poll lets a hangup that has ended npm reach its listener below.
    if (hadEnded) {
      cancel();
      stop();
    }
    hadEnded = hasEnded();
  }, POLL_MS).unref();
  const cancel = (): void => clearInterval(timer);

  // Node.js undoes `nohup`, so npm ends when the terminal closes. The same signal reaches this process, and the only
  // trace of `nohup` is that the output is not the terminal.
  if (!process.stdout.isTTY) process.on('SIGHUP', cancel);
  return () => {
    cancel();
    process.off('SIGHUP', cancel);
  };
}

/**
 * Every descendant of `npx` inherits its variables, such as a server that `npx pm2` starts. So they must also name this
 * command, and not in a script that may put it in the background.
 */
export function isCommandOfNpx(command: string, env: NodeJS.ProcessEnv): boolean {
  const script = env['npm_lifecycle_script'] ?? '';
  if (env['npm_lifecycle_event'] !== 'npx' || script.includes('&')) return false;
  const [firstWord = ''] = script.split(' ');
  return basename(firstWord.replace(/["']/g, '')) === command;
}

/** Windows keeps a process's parent id after the parent has ended. */
function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return codeOf(error) !== 'ESRCH';
  }
}

/** A failed read, for example for lack of descriptors, is no reason to stop. */
function hasOtherParent(pid: number, expected: number | undefined): boolean {
  const found = parentOf(pid);
  return found !== undefined && expected !== undefined && found !== expected;
}

const commandLineOf = (pid: number): string[] | undefined => readProc(pid, 'cmdline')?.split('\0');

function parentOf(pid: number): number | undefined {
  const digits = /^PPid:\s*(\d+)/m.exec(readProc(pid, 'status') ?? '')?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** @returns undefined if the process has ended, or the system has no `/proc` */
function readProc(pid: number, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return undefined;
  }
}
