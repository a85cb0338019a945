import type { SendReceipt } from '@batonmq/client';
import type { LocalCluster } from 'batonmq';
import { mqadminJson } from './mqadmin-json';
import type { Scene } from './scene';
import { HOSTILE, type Shop } from './shop';
import { soon } from './tab';

type Position = Pick<SendReceipt, 'queueId' | 'queueOffset'>;
const positionOf = ({ queueId, queueOffset }: Position): string => `broker-a / ${queueId} @ ${queueOffset}`;

export function messageTests(scene: Scene<LocalCluster>, shop: () => Shop): void {
  const finds = async (criteria: Record<string, string>, expected: readonly Position[]): Promise<void> => {
    const { tab } = scene;
    await tab.fill(criteria);
    await tab.click('Search');
    await soon(`messages by ${criteria['Find by']}`, async () =>
      expect((await tab.rows('Messages')).map(([position]) => position)).toEqual(expected.map(positionOf)),
    );
  };

  it('finds messages by id, key, tag, time and offset', async () => {
    const { tab, cluster } = scene;
    const { receipts } = shop();
    const [first, second] = receipts as [SendReceipt, SendReceipt];
    await tab.page.goto('/messages');
    await tab.sees('Choose a topic');
    await finds({ Topic: 'orders', 'Find by': 'Newest' }, [...receipts].reverse());
    await finds({ 'Find by': 'Message ID', 'Message ID': first.messageId }, [first]);
    await finds({ 'Find by': 'Message ID', 'Message ID': second.offsetMessageId }, [second]);
    const byKey = await mqadminJson('-n', cluster.namesrvAddress)<Position[]>('queryMsgByKey -t orders -k order-7');
    expect(byKey).toHaveLength(1);
    await finds({ 'Find by': 'Key', Key: 'order-7' }, byKey);
    await finds({ 'Find by': 'Tag', Tag: 'express' }, receipts.filter((_, at) => at % 10 === 0).reverse());
    await tab.check('messages');
    await finds({ 'Find by': 'Time', From: '2020-01-01T00:00' }, receipts);
    await finds({ 'Find by': 'Time', Until: '2020-01-02T00:00' }, []);
    await tab.sees('No messages');
    await tab.check('messages-empty');
    const inQueue = receipts.filter(({ queueId, queueOffset }) => queueId === 2 && queueOffset >= 7);
    await finds({ 'Find by': 'Offset', Queue: '2', Offset: '7' }, inQueue);
    await tab.page.reload();
    await tab.click(positionOf(inQueue[0] as Position));
    // Beyond 2^53, so parsing the JSON would change it.
    await tab.sees(`"order": 900719925474099${receipts.indexOf(inQueue[0] as SendReceipt) + 10},`);
    expect(await tab.value('Message ID')).toBe(inQueue[0]?.messageId);
  });

  it('pages through a search by tag and body, which can be cancelled and continued', async () => {
    const { tab, cluster } = scene;
    await cluster.createTopic('parcels', 2);
    for (let at = 0; at < 180; at++) {
      await shop().producer.send({
        topic: 'parcels',
        tags: at % 3 === 0 ? 'sea' : 'air',
        body: `${at % 2 ? '上海' : 'Oslo'} ${at}`,
      });
    }
    const shows = async (count: number) => {
      await soon('the page', async () => expect(await tab.rows('Messages')).toHaveLength(count));
      return (await tab.rows('Messages')).map((row) => row[4]);
    };
    await tab.page.route('/api/scan?*', () => {});
    await tab.page.goto('/messages?topic=parcels');
    await tab.click('Page through all messages');
    await tab.click('Cancel');
    await tab.page.unrouteAll();
    await tab.click('Continue');
    await shows(50);
    await tab.fill({ Tag: 'air', 'Body contains': '上海' });
    await tab.click('Search');
    await soon('the filter', async () => expect((await shows(50)).join()).not.toContain('Oslo'));
    const first = await shows(50);
    await tab.click('Next results');
    const expected = Array.from({ length: 180 }, (_, at) => at).filter((at) => at % 2 && at % 3);
    expect([...first, ...(await shows(10))].sort()).toEqual(expected.map((at) => `上海 ${at}`).sort());
    await tab.sees('100 % searched, 180 messages examined');
    await tab.check('messages-scan');
    await tab.click('Previous results');
    expect(await shows(50)).toEqual(first);
  });

  it('sends a message, tails it live and shows its trace', async () => {
    const { tab, cluster } = scene;
    await tab.page.goto('/messages?topic=clicks&by=tail');
    await tab.sees('Waiting for messages');
    const fields = {
      Body: '{"page":"/cart","user":7}',
      Tag: 'web',
      Keys: 'k1 k2',
      Properties: 'region=eu',
      'Record a trace': true,
    };
    await tab.begin('Send message', fields);
    await tab.check('send');
    const [, messageId = ''] = /^Sent message (\w+)$/.exec(await tab.confirm()) ?? [];
    const [stored] = await cluster.admin.messages.byId('clicks', messageId);
    expect([String(stored?.body), stored?.tags, stored?.keys, stored?.properties.get('region')]).toEqual([
      fields.Body,
      'web',
      ['k1', 'k2'],
      'eu',
    ]);
    await shop().producer.send({ topic: 'clicks', body: Buffer.from([0xff, 0xfe, 0]) });
    const bodies = async () => (await tab.rows('Messages')).map((row) => row[4]);
    await soon('both arrive', async () => expect(await bodies()).toEqual(['Binary', fields.Body]));
    await tab.check('tail');
    await tab.click('Pause');
    await shop().producer.send({ topic: 'clicks', body: 'while paused' });
    await tab.click('Resume');
    await soon('the tail continues', async () =>
      expect(await bodies()).toEqual(['while paused', 'Binary', fields.Body]),
    );

    await tab.click(positionOf(stored as Position));
    await soon('the trace', async () =>
      expect(await tab.rows('Trace')).toEqual([expect.arrayContaining(['Produced', 'TOOLS_PRODUCER', 'Succeeded'])]),
    );
    await tab.check('message');
  });

  it('shows a hostile message as text', async () => {
    const { tab } = scene;
    const message = {
      topic: 'clicks',
      body: HOSTILE,
      tags: HOSTILE,
      keys: '<svg/onload=alert(4)>',
      properties: { [HOSTILE]: HOSTILE },
    };
    const receipt = await shop().producer.send(message);
    const injected = tab.page.locator('main :is(img, script, [onload], [href^=javascript])');
    await tab.page.goto('/messages?topic=clicks');
    await soon('the list', async () =>
      expect((await tab.rows('Messages'))[0]?.slice(2, 5)).toEqual([HOSTILE, message.keys, HOSTILE]),
    );
    expect(await injected.count()).toBe(0);
    await tab.click(positionOf(receipt));
    expect(await tab.page.locator('pre').innerText()).toBe(HOSTILE);
    expect(await injected.count()).toBe(0);
    await tab.check('message-hostile');
    expect(tab.takeErrors()).toEqual([]);

    // Even a bug in the UI could not render it: the content security policy forbids that.
    await expect(tab.page.evaluate(`document.body.innerHTML = '<b>'`)).rejects.toThrow(/TrustedHTML/);
    await soon('the violation is logged', () =>
      expect(tab.takeErrors()).toEqual([expect.stringContaining('TrustedHTML')]),
    );
  });
}
