// The first import of every command. An older Node.js cannot parse all of the other modules, so this file and its
// imports use no new syntax.
import { checkNodeVersion } from './node/node-version';

try {
  checkNodeVersion();
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exit(1);
}
