// Admin requests to a broker of BatonMQ or RocketMQ.
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode, signWith } from '@batonmq/remoting';
import { propertiesText } from './processes.mjs';
import { ADMIN } from './properties.mjs';

const TIMEOUT_MS = 20_000;

/** Signs as the administrator. */
export function adminClient(usesTls = false) {
  const host = nodeHost(silentLog);
  return new RemotingClient(host, {
    sign: signWith(host.checksums, ADMIN),
    ...(usesTls && { tls: { rejectUnauthorized: false } }),
  });
}

async function invoke(address, code, header, text, usesTls) {
  const client = adminClient(usesTls);
  const request = { code, header, body: Buffer.from(text) };
  const response = await client.invoke(address, request, TIMEOUT_MS).finally(() => client.stop());
  if (response.code !== 0) throw new Error(`request ${code} failed with ${response.code}: ${response.remark}`);
}

export const updateConfig = (address, properties) =>
  invoke(address, RequestCode.UPDATE_BROKER_CONFIG, {}, propertiesText(properties));

/** Uses TLS. @returns the credentials of a new user, who may only send to the topic */
export async function createSender(address, topic) {
  const username = 'shop';
  const password = 'shop-secret';
  const user = { username, password, userType: 'Normal' };
  await invoke(address, RequestCode.AUTH_CREATE_USER, { username }, JSON.stringify(user), true);
  const subject = `User:${username}`;
  const entries = [{ resource: `Topic:${topic}`, actions: ['Pub'], decision: 'Allow' }];
  const acl = { subject, policies: [{ policyType: 'Custom', entries }] };
  await invoke(address, RequestCode.AUTH_CREATE_ACL, { subject }, JSON.stringify(acl), true);
  return { accessKey: username, secretKey: password };
}
