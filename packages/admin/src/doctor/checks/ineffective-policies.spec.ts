import { findIneffectivePolicies, ineffectivePolicies } from './ineffective-policies';

it('names the stored policies that can never match, once for all masters', async () => {
  const entries = ['Topic:orders', 'Topic:a;Topic:b', 'Group:old.group', 'Cluster:old;cluster'].map((resource) => ({
    resource,
    decision: 'Deny',
  }));
  const admin = {
    access: { acls: async () => [{ subject: 'User:shop', policies: [{ entries }] }] },
    brokers: { config: async () => new Map([['brokerClusterName', 'old;cluster']]) },
    topics: { configs: async () => [] },
    groups: { configs: async () => [{ groupName: 'old.group' }] },
  };
  const config = new Map([['authorizationEnabled', 'true']]);
  const masters = ['broker-a', 'broker-b'].map((brokerName) => ({ brokerName, address: brokerName, config }));

  const found = await findIneffectivePolicies(admin as never, masters as never);
  const findings = ineffectivePolicies({ ineffectivePolicies: found } as never);
  expect(findings).toMatchObject([{ kind: 'policy-ineffective' }]);
  expect(JSON.stringify(findings)).toMatch(/User:shop on broker-a, broker-b has no effect: .*Topic:a;Topic:b/);
});
