import { Action } from '@batonmq/protocol';
import { readAction } from './action';
import { readPolicies } from './acl-json';
import { readAddress } from './addresses';
import type { ResourceType } from './resource';
import { AclIndex, BEST_SOURCE } from './acl-index';

/** `Topic:orders Pub,Sub Allow 10.0.0.0/8`, after `Default ` for the default policy. */
function aclFor(rules: readonly string[]): AclIndex {
  const policies = rules.map((rule) => {
    const words = rule.split(' ');
    const policyType = words[0] === 'Default' ? words.shift() : 'Custom';
    const [resource, actions = '', decision, ...sourceIps] = words;
    return { policyType, entries: [{ resource, actions: actions.split(','), decision, sourceIps }] };
  });
  return new AclIndex(readPolicies({ policies }));
}

function decide(acl: AclIndex, request: string): string {
  const [resource = '', actions = '', from = '10.0.0.1'] = request.split(' ');
  const [type, name] = resource.split(':') as [ResourceType, string];
  const bits = actions.split(',').reduce((all, one) => all | (readAction(one) ?? 0), 0);
  return acl.verdict(type, name === 'all' ? undefined : name, bits, () => readAddress(from));
}

describe('AclIndex', () => {
  it.each([
    [['Topic:a Pub Allow 10.0.0.0/8'], 'allowed'],
    [['Topic:a Pub Deny 10.0.0.0/8', 'Topic:* Pub Allow'], 'allowed'],
    [['Topic:a Pub Deny', 'Topic:* Pub Allow 10.0.0.0/8'], 'denied'],
    [['Topic:* Pub Deny 10.0.0.0/8'], 'not mentioned'],
  ])('%j from the best address: %s', (rules, verdict) => {
    const acl = aclFor(rules);
    expect(acl.verdict('Topic', 'a', Action.Pub, () => BEST_SOURCE)).toBe(verdict);
    expect(acl.verdict('Topic', 'a', Action.Pub, () => undefined)).not.toBe('allowed');
  });

  it.each([
    [['Topic:a Pub Allow'], 'Topic:a Pub', 'allowed'],
    [['Topic:a Pub Allow'], 'Topic:a Sub', 'not mentioned'],
    [['Topic:a Pub Allow'], 'Topic:b Pub', 'not mentioned'],
    [['Topic:a Pub Allow'], 'Group:a Pub', 'not mentioned'],
    [['Topic:a All Allow'], 'Topic:a Delete', 'allowed'],
    [['* All Allow'], 'Cluster:c Update', 'allowed'],
    // The most specific rule wins.
    [['Topic:* Pub Allow', 'Topic:a Pub Deny'], 'Topic:a Pub', 'denied'],
    [['Topic:* Pub Deny', 'Topic:a Pub Allow'], 'Topic:a Pub', 'allowed'],
    [['* Pub Deny', 'Topic:* Pub Allow'], 'Topic:a Pub', 'allowed'],
    [['Topic:ab* Pub Deny', 'Topic:a* Pub Allow'], 'Topic:abc Pub', 'denied'],
    [['Topic:ab* Pub Deny', 'Topic:a* Pub Allow'], 'Topic:acc Pub', 'allowed'],
    [['Topic:ab* Pub Deny', 'Topic:a* Pub Allow'], 'Topic:a Pub', 'allowed'],
    [['Topic:a* Pub Allow', 'Topic:abc* Pub Allow', 'Topic:ab* Pub Deny'], 'Topic:abd Pub', 'denied'],
    // Rules for other actions are ignored.
    [['Topic:a Sub Deny', 'Topic:* Pub Allow'], 'Topic:a Pub', 'allowed'],
    // One of several actions is enough.
    [['Topic:a Sub Deny', 'Topic:* Pub,Sub Allow'], 'Topic:a Pub,Sub,Get', 'allowed'],
    // The default policy applies only if no custom rule matches.
    [['Default Topic:a Pub Deny', 'Topic:* Pub Allow'], 'Topic:a Pub', 'allowed'],
    [['Default Topic:a Pub Allow', 'Topic:* Pub Deny'], 'Topic:a Pub', 'denied'],
    [['Default Topic:a Pub Allow', 'Topic:b Pub Deny'], 'Topic:a Pub', 'allowed'],
    // Addresses.
    [['Topic:a Pub Allow 10.0.0.0/8'], 'Topic:a Pub 10.9.9.9', 'allowed'],
    [['Topic:a Pub Allow 10.0.0.0/8'], 'Topic:a Pub 11.9.9.9', 'not mentioned'],
    [['Topic:a Pub Deny 10.0.0.0/8', 'Topic:* Pub Allow'], 'Topic:a Pub 11.9.9.9', 'allowed'],
    [['Topic:a Pub Allow 10.0.0.0/8'], 'Topic:a Pub unknown', 'not mentioned'],
    [['Topic:a Pub Deny 10.0.0.0/8', 'Topic:* Pub Allow'], 'Topic:a Pub unknown', 'denied'],
    // Access to all resources is denied if any one is denied.
    [['Topic:a Get Allow'], 'Topic:all Get', 'not mentioned'],
    [['Topic:a* Get Allow'], 'Topic:all Get', 'not mentioned'],
    [['Topic:* Get Allow'], 'Topic:all Get', 'allowed'],
    [['* Get Allow', 'Topic:secret Get Deny'], 'Topic:all Get', 'denied'],
    [['* Get Allow', 'Topic:secret Pub Deny'], 'Topic:all Get', 'allowed'],
  ])('%j: %s is %s', (rules, request, expected) => expect(decide(aclFor(rules), request)).toBe(expected));

  it('does not reuse a cached verdict for another address or action', () => {
    const acl = aclFor(['Topic:a Pub Allow 10.0.0.0/8', 'Topic:a Sub Allow']);
    const requests = ['Topic:a Pub 10.0.0.1', 'Topic:a Pub 11.0.0.1', 'Topic:a Sub 11.0.0.1', 'Topic:a Pub 11.0.0.1'];
    const responses = ['allowed', 'not mentioned', 'allowed', 'not mentioned'];
    for (let round = 0; round < 2; round += 1) {
      expect(requests.map((request) => decide(acl, request))).toEqual(responses);
    }
  });

  it('lets a denial win among rules that are equally specific', () => {
    const entry = { resource: 'Topic:a', actions: ['Pub'] };
    const both = [
      { ...entry, decision: 'Allow' },
      { ...entry, decision: 'Deny' },
    ];
    for (const entries of [both, [...both].reverse()]) {
      const acl = new AclIndex(readPolicies({ policies: [{ entries }] }));
      expect(acl.verdict('Topic', 'a', Action.Pub, () => undefined)).toBe('denied');
    }
  });
});
