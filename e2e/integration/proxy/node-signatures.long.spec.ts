import { RequestCode, ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import { relayedRequest } from '@batonmq/remoting/internals';
import { TOPIC } from '../support/proxied-run';
import { SecuredProxy } from '../support/secured-proxy';

const { AUTH_GET_TABLE, AUTH_LIST_USER, SEND_MESSAGE_V2 } = RequestCode;
const { NO_PERMISSION, SERVICE_NOT_AVAILABLE, SUCCESS } = ResponseCode;

it("a proxy's signatures, for itself or a client, are valid only for that request at that broker", async () => {
  const at = await new SecuredProxy().start();
  await at.user('ann', { resource: `Topic:${TOPIC.name}`, actions: ['Pub'], decision: 'Allow' });
  const { master, brokers } = at.cluster;
  const captured = new Map<number, OutgoingRequest>();
  master?.service?.core.requests.intercept((request) => void captured.set(request.code, relayedRequest(request)));
  expect(await at.client('ann').send()).toBe('OK');

  const slave = brokers.find((one) => one !== master);
  for (const code of [AUTH_LIST_USER, SEND_MESSAGE_V2]) {
    const request = captured.get(code) as OutgoingRequest;
    expect(await at.invoke(undefined, request, master?.address)).toBe(SUCCESS);
    expect(await at.invoke(undefined, { ...request, code: AUTH_GET_TABLE }, master?.address)).toBe(NO_PERMISSION);
    expect(await at.invoke(undefined, request, slave?.address)).toBe(SERVICE_NOT_AVAILABLE);
    expect(await at.invoke(undefined, request, at.proxy.nameServer)).toBe(SERVICE_NOT_AVAILABLE);
  }
});
