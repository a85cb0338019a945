// `helm test`: sends a message to each replica group and reads it back. Runs in the BatonMQ image.
const { execFileSync } = require('node:child_process');
const { randomUUID } = require('node:crypto');
const { existsSync, readFileSync, readdirSync } = require('node:fs');
const { setTimeout: pause } = require('node:timers/promises');

const { ROCKETMQ_HOME, SEND_TO, GROUPS } = process.env;
const { parseProperties } = require(`${ROCKETMQ_HOME}/lib/node_modules/@batonmq/config`);

const TOPIC = 'batonmq-helm-test';
const RETRY_SECONDS = 40;

const entries = existsSync('/conf-secret') ? readdirSync('/conf-secret').filter((name) => !name.startsWith('.')) : [];
const files = ['/conf/server.conf', ...entries.sort().map((name) => `/conf-secret/${name}`)];
const keys = parseProperties(files.map((file) => readFileSync(file, 'utf8')).join('\n'));
const { accessKey, secretKey } = JSON.parse(keys.get('innerClientAuthenticationCredentials') || '{}');
const env = { MQADMIN_ACCESS_KEY: accessKey, MQADMIN_SECRET_KEY: secretKey, ...process.env };
const mqadmin = (...args) => execFileSync('mqadmin', args, { env, encoding: 'utf8', stdio: 'pipe' });

function sendAndRead(group) {
  const body = randomUUID();
  mqadmin('updateTopic', '-c', keys.get('brokerClusterName'), '-t', TOPIC, '-r', '1', '-w', '1');
  const queue = ['-t', TOPIC, '-b', group, '-i', '0'];
  const { queueOffset } = JSON.parse(mqadmin('sendMessage', ...queue, '-p', body, '-n', SEND_TO, '--json'));
  const found = mqadmin('consumeMessage', ...queue, '-o', String(queueOffset), '-c', '1');
  if (!found.includes(body)) throw new Error(`expected the message ${body}, found: ${found}`);
  console.log(`${group}: sent a message through ${SEND_TO} and read it back`);
}

/** Routes and DNS records can lag just after an installation. */
async function main() {
  for (let attempt = 1; process.uptime() < RETRY_SECONDS; attempt++) {
    try {
      return GROUPS.split(',').forEach(sendAndRead);
    } catch (error) {
      console.log(`attempt ${attempt}: ${error.message}`);
      await pause(2000);
    }
  }
  process.exitCode = 1;
}

void main();
