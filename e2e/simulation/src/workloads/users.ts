import { accessControl } from '@batonmq/broker';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { expectOk } from '../clients/wire-client';
import { modelEntities } from '../model/entity-model';
import type { Workload } from './workload';

/** Users, passwords and policies change. The check sends a message with each password that a user ever had. */
export const users: Workload = {
  name: 'users',
  capabilities: [accessControl],
  requires: 'acl',
  async setUp(context) {
    const { admin, name: topic } = context;
    const resource = `Topic:${topic}`;
    await expectOk(admin.createTopic(topic));
    let listing = '';
    context.verify(async () => {
      listing = String((await expectOk(admin.call(RequestCode.AUTH_LIST_USER))).body);
    });
    modelEntities(context, {
      prefix: 'user',
      changes: (username) => [
        ['denied', () => admin.createUser({ accessKey: username, secretKey: 'first' })],
        ['sends with first', () => admin.grant(username, 'Pub', [resource])],
        context.random.chance(0.5)
          ? [
              'sends with second',
              () => admin.call(RequestCode.AUTH_UPDATE_USER, { username }, { username, password: 'second' }),
            ]
          : ['denied', () => admin.call(RequestCode.AUTH_DELETE_ACL, { subject: `User:${username}`, resource })],
        ['absent', () => admin.call(RequestCode.AUTH_DELETE_USER, { username })],
        ['denied', () => admin.createUser({ accessKey: username, secretKey: 'first' })],
      ],
      async observe(accessKey) {
        for (const secretKey of ['first', 'second']) {
          const { code } = await admin.as({ accessKey, secretKey }).send(topic, 'probe');
          if (code === ResponseCode.SUCCESS) return `sends with ${secretKey}`;
          if (code !== ResponseCode.NO_PERMISSION) return `fails with code ${code}`;
        }
        return listing.includes(`"${accessKey}"`) ? 'denied' : 'absent';
      },
    });
  },
};
