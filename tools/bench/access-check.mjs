// What access control costs for one signed send of 1 KB, and how much of it is the signature itself (HMAC-SHA1).
//   node tools/bench/access-check.mjs [--users 1000] [--rules 100] [--rounds 20]
// Prints one JSON line in microseconds of CPU time: {"checkUs":…,"signatureUs":…,"besideUs":…}. Values are medians of
// alternating rounds; `besideUs` excludes the cost of the signature.
import { createRequire } from 'node:module';
import { optionsOf } from '../support/options.mjs';
import { median } from './statistics.mjs';

const require = createRequire(import.meta.url);
const { AccessInterceptor, Directory, readAuthSettings } = require('../../packages/auth/dist/index.js');
const { nodeHost, silentLog } = require('../../packages/host/dist/index.js');
const { Requests } = require('../../packages/protocol/dist/index.js');
const { RequestCode, decodeFrame, encodeFrame, signWith } = require('../../packages/remoting/dist/index.js');

const values = optionsOf(import.meta.url, {
  users: { type: 'string', default: '1000' },
  rules: { type: 'string', default: '100' },
  rounds: { type: 'string', default: '20' },
});
const number = (name) => Number(values[name]);
/** Sends per round, each with distinct content. */
const SENDS = 5000;
/** Requests per socket read. */
const READ_AT_ONCE = 50;
const host = nodeHost(silentLog);
const credentials = (user) => ({ accessKey: `user-${user}`, secretKey: `secret-${user}` });
const entries = Array.from({ length: number('rules') }, (_, rule) => ({
  resource: `Topic:orders-${rule}`,
  actions: ['Pub'],
  decision: 'Allow',
}));
const users = Array.from({ length: number('users') }, (_, user) => ({
  username: credentials(user).accessKey,
  password: credentials(user).secretKey,
  userType: 'Normal',
  policies: [{ policyType: 'Custom', entries }],
}));
const directory = new Directory();
directory.load({ users });
const settings = readAuthSettings({ authenticationEnabled: true, authorizationEnabled: true });
const guard = new AccessInterceptor(host, directory, settings);
let given = '';
const freeGuard = new AccessInterceptor(
  { ...host, checksums: { ...host.checksums, signature: () => given } },
  directory,
  settings,
);
const peer = { remote: '127.0.0.1:50000' };

const body = Buffer.alloc(1024, 'x');
const sends = Array.from({ length: SENDS }, (_, at) => {
  const header = Requests.SendMessageV2.header.encode({
    producerGroup: 'bench',
    topic: `orders-${at % entries.length}`,
    defaultTopic: 'TBW102',
    defaultTopicQueueNums: 4,
    queueId: at % 4,
    sysFlag: 0,
    bornTimestamp: Date.now(),
    flag: 0,
    properties: `UNIQ_KEY\u0001${String(at).padStart(32, '0')}\u0002WAIT\u0001true\u0002`,
    reconsumeTimes: 0,
    unitMode: false,
    batch: false,
  });
  const who = credentials(at % users.length);
  const signed = signWith(host.checksums, who)({ code: RequestCode.SEND_MESSAGE_V2, header, body });
  const parts = [];
  encodeFrame({ ...signed, opaque: at, flag: 0, serializeType: 'ROCKETMQ' }, (part) => parts.push(part));
  const frame = Buffer.concat(parts);
  const request = decodeFrame(frame, 0, frame.length);
  const names = Object.keys(request.extFields).filter((name) => name !== 'Signature');
  const text = names
    .sort()
    .map((name) => request.extFields[name])
    .join('');
  return { frame, secret: Buffer.from(who.secretKey), text };
});

/** CPU time per request in microseconds. As in a broker, each request has just been decoded and is in the CPU cache. */
function timed(task) {
  let sum = 0;
  for (let at = 0; at < SENDS; at += READ_AT_ONCE) {
    const read = sends
      .slice(at, at + READ_AT_ONCE)
      .map((send) => ({ ...send, request: decodeFrame(send.frame, 0, send.frame.length) }));
    const before = process.cpuUsage();
    for (const send of read) task(send);
    const { user, system } = process.cpuUsage(before);
    sum += user + system;
  }
  return sum / SENDS;
}
const check = ({ request }) => {
  if (guard.check(request, peer) !== undefined) throw new Error('a send was rejected');
};
const checkFree = ({ request }) => {
  given = request.extFields.Signature;
  if (freeGuard.check(request, peer) !== undefined) throw new Error('a send was rejected');
};
const signature = ({ secret, text }) => host.checksums.signature(secret, text, body);

const rounds = [];
for (let round = -3; round < number('rounds'); round++) {
  const checkUs = timed(check);
  const signatureUs = timed(signature);
  const besideUs = timed(checkFree);
  if (round >= 0) rounds.push({ checkUs, signatureUs, besideUs });
}
const measurements = Object.keys(rounds[0]).map((name) => [
  name,
  Number(median(rounds.map((row) => row[name])).toFixed(2)),
]);
console.log(JSON.stringify(Object.fromEntries(measurements)));
