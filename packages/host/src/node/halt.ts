import type { Host, Logger } from '../host';

/** EX_SOFTWARE of sysexits.h. */
const EXIT_CODE = 70;

/** Exits instead of throwing, because a caller could catch the error and go on writing. */
export const nodeHalt =
  (log: Logger): Host['halt'] =>
  (violation) => {
    const { stack } = new Error(violation);
    try {
      log.error({ violation, stack }, 'invariant violated; stopping this process. This is a bug: please report it');
      // The logger may be silent, buffered or a file.
      process.getBuiltinModule('node:fs').writeSync(2, `invariant violated: ${violation}\n`);
    } catch {
      // A closed terminal or a full disk must not keep the process alive.
    }
    return process.exit(EXIT_CODE);
  };
