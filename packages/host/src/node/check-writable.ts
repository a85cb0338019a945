import { codeOf } from '../errors';

const fs = process.getBuiltinModule('node:fs');
const { dirname, join } = process.getBuiltinModule('node:path');

/** Throws the system's error unless this process may write to `path`, or else to its nearest existing ancestor. */
export function checkWritable(path: string): void {
  try {
    fs.accessSync(path, fs.constants.W_OK);
  } catch (error) {
    if (codeOf(error) === 'ENOENT' && dirname(path) !== path) return checkWritable(dirname(path));
    // access(2) ignores the effective user and capabilities such as CAP_DAC_OVERRIDE, so an attempt decides.
    if (!attemptSucceeds(path)) throw error;
  }
}

function attemptSucceeds(path: string): boolean {
  try {
    if (fs.statSync(path).isDirectory()) fs.rmdirSync(fs.mkdtempSync(join(path, '.probe-')));
    else fs.closeSync(fs.openSync(path, 'r+'));
    return true;
  } catch {
    return false;
  }
}
