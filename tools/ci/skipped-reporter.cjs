const { appendFileSync } = require('node:fs');
const { join, relative } = require('node:path');

/** A Jest reporter. For each spec with a skipped test, it appends a line with `{ project, spec }` to `file`. */
module.exports = class SkippedReporter {
  constructor(_config, { file }) {
    this.file = file;
  }

  onTestFileResult({ path, context }, { numPendingTests }) {
    if (numPendingTests === 0) return;
    const { rootDir } = context.config;
    const project = relative(join(__dirname, '../..'), rootDir);
    appendFileSync(this.file, `${JSON.stringify({ project, spec: relative(rootDir, path) })}\n`);
  }
};
