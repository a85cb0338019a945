import type { Snapshot } from '../snapshot';
import { otherSettings } from './settings';

it.each(['innerClientAuthenticationCredentials', 'initAuthenticationUser', 'socksProxyConfig'])(
  'names a difference in %s without its values',
  (key) => {
    const brokers = ['old-hunter2', 'new-hunter2'].map((value, index) => ({
      brokerName: 'broker-a',
      address: `10.0.0.${index}:10911`,
      config: new Map([[key, value]]),
    }));
    const report = JSON.stringify(otherSettings({ brokers } as unknown as Snapshot));
    expect(report).toContain(key);
    expect(report).not.toContain('hunter2');
  },
);
