const { appendFileSync } = require('node:fs');
const { join, relative } = require('node:path');
const projectOf = require('../jest/project-of.cjs');

/** A Jest reporter. For each spec with a skipped test, it appends a line with `{ project, spec }` to `file`. */
module.exports = class SkippedReporter {
  constructor(_config, { file }) {
    this.file = file;
  }

  onTestFileResult({ path }, { numPendingTests }) {
    if (numPendingTests === 0) return;
    const rootDir = projectOf(path);
    const project = relative(join(__dirname, '../..'), rootDir);
    appendFileSync(this.file, `${JSON.stringify({ project, spec: relative(rootDir, path) })}\n`);
  }
};
