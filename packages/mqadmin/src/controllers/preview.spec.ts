import type { Admin } from '@batonmq/admin';
import { lossOf, previewOf } from './preview';

type Impact = Awaited<ReturnType<Admin['electionImpact']>>;

/** Replica 1 is up and outside the SyncStateSet, whose only member is down and last reported `maxOffset`. */
function outage(maxOffset: number): Impact {
  const highestOffset = Math.max(maxOffset, 500);
  const lostBytes = highestOffset - 500;
  const both = { epoch: 1, lostMessages: {} };
  return {
    brokerName: 'broker-a',
    masterBrokerId: undefined,
    masterEpoch: 2,
    highestOffset,
    bytesOnlyOnDeadReplicas: lostBytes,
    candidates: [
      {
        ...both,
        brokerId: 1,
        address: 'a:1',
        alive: true,
        inSync: false,
        maxOffset: 500,
        lostBytes,
        elected: 'unclean',
      },
      { ...both, brokerId: 2, address: 'b:1', alive: false, inSync: true, maxOffset, lostBytes: 0, elected: 'no' },
    ],
  };
}

async function printed(impact: Impact): Promise<string> {
  const admin = { electionImpact: async () => impact } as unknown as Admin;
  return (await previewOf(admin, 'broker-a')).lines.join('\n');
}

describe('the loss of an unclean election', () => {
  it('is a number if the controller knows the log end of each member of the SyncStateSet', async () => {
    expect(lossOf(outage(800), 1)).toMatch(/^300 bytes/);
    const text = await printed(outage(800));
    expect(text).toMatch(/ 300 +unclean/);
    expect(text).not.toContain('more than is shown');
  });

  it('is not reported as zero if a member has been down since before the controller became active', async () => {
    expect(lossOf(outage(-1), 1)).toMatch(/^an unknown number of messages are lost: .* b:1$/);
    expect(await printed(outage(-1))).toMatch(/ >=0 +unclean[^]*can lose more than is shown: .* b:1$/);
  });
});
