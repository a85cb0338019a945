// Runs every shell block of a published page in the current directory, as its reader would:
// node follow-page.mjs <page>. The servers use their default ports and mqshutdown stops all that it sees, so this must
// run in network and process namespaces of its own.
import { readFileSync, readdirSync } from 'node:fs';
import { run, startServer, until } from './processes.mjs';

const READY = /boot success|startup successfully|http:\/\/127/;
/** A line, with the here-document that it may begin. */
const COMMAND = /^.*<<EOF\n[^]*?^EOF$|^.+$/gm;

const page = readFileSync(process.argv[2], 'utf8');
const commands = [...page.matchAll(/^```sh\n([^]*?)^```/gm)].flatMap(([, block]) => block.match(COMMAND));
const options = { env: { ...process.env } };
/** The commands that occupy a terminal. */
const terminals = [];

function runningPrograms() {
  const ids = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid);
  const commandLines = ids.map((id) => readFileSync(`/proc/${id}/cmdline`, 'utf8'));
  return commandLines.filter((line) => /mq|node_modules/.test(line) && !line.includes('follow-page'));
}

async function pressCtrlC() {
  for (const terminal of terminals.splice(0).toReversed()) await terminal.interrupt();
}

for (const command of commands) {
  console.log(command);
  const [, variable, value] = /^export (\w+)=(.*)/.exec(command) ?? [];
  const [, outputFile] = /^nohup .* >(\S+) 2>&1 &$/.exec(command) ?? [];
  if (command.startsWith('npm install -g')) await pressCtrlC();

  if (variable !== undefined) {
    options.env[variable] = value;
  } else if (command.endsWith('# runs until Ctrl-C')) {
    terminals.push(await startServer('sh', ['-c', command], options, READY));
  } else {
    await run('sh', ['-c', command], options);
  }

  if (outputFile !== undefined) await until(command, async () => READY.test(readFileSync(outputFile, 'utf8')));
}
await pressCtrlC();
// Like RocketMQ's, mqshutdown does not wait for the exit.
await until('the page has stopped what it started', async () => runningPrograms().length === 0);
