const { dirname, join } = require('node:path');
const { pathToFileURL } = require('node:url');

/**
 * Runs a command of a package in this process.
 * @param {string} name the package
 * @param {string} command a key of its `bin`
 */
module.exports = function run(name, command) {
  let manifest;
  try {
    manifest = require.resolve(`${name}/package.json`);
  } catch {
    console.error(`${command}: BatonMQ is not built. Install it again, and allow its prepare script, which builds it.`);
    process.exit(1);
  }
  const program = join(dirname(manifest), require(manifest).bin[command]);
  // `import` starts the thread pool, which a server has to enlarge first.
  if (program.endsWith('.mjs')) void import(pathToFileURL(program).href);
  else require(program);
};
