import { header, optional, sentAs, text } from './header';
import {
  commandOf,
  contentBytesOf,
  onlyDeclared,
  relayedRequest,
  relayedResponse,
  setFields,
  withFields,
} from './relay';

const body = Buffer.from('hello');
const FIELDS = { topic: 'T', g: 'G', AccessKey: 'shop', Signature: 'secret' };
const received = () => commandOf({ code: 10, header: { ...FIELDS }, body });

it('relays a request with all its fields and its body', () => {
  expect(relayedRequest(received())).toEqual({ code: 10, header: FIELDS, body });
});

it('overrides and removes fields only in the relayed request', () => {
  const command = received();

  const relayed = relayedRequest(command, { topic: 'U', Signature: undefined });

  expect(relayed.header).toEqual({ topic: 'U', g: 'G', AccessKey: 'shop' });
  expect(command.extFields).toEqual(FIELDS);
});

it('relays a response unchanged', () => {
  expect(relayedResponse({ ...received(), remark: 'why' })).toEqual({ code: 10, header: FIELDS, remark: 'why', body });
  expect(relayedResponse(commandOf({ code: 0 }))).toStrictEqual({ code: 0, header: {} });
});

it('passes only declared fields across a trust boundary, and so no credentials', () => {
  const Topic = header('Topic', { topic: text(), absent: optional(text()) });
  const Group = header('Group', { group: sentAs('g', text()) });

  const passed = onlyDeclared(received(), Topic, Group);

  expect(passed).toStrictEqual({ ...received(), extFields: { topic: 'T', g: 'G' } });
});

it('changes a copy with withFields, and the command itself with setFields', () => {
  const command = received();

  const copy = withFields(command, { topic: 'U' });
  setFields(command, { g: 'H' });

  expect(copy.extFields).toEqual({ ...FIELDS, topic: 'U' });
  expect(command.extFields).toEqual({ ...FIELDS, g: 'H' });
});

const LONG = 'x'.repeat(1000);
it.each([
  ['remark', { remark: LONG }],
  ['body', { body: Buffer.from(LONG) }],
  ['field names', { extFields: { [LONG]: '' } }],
  ['field values', { extFields: { a: LONG } }],
])('counts the %s of a command as its content', (_part, content) => {
  expect(contentBytesOf({ ...commandOf({ code: 10 }), ...content })).toBeGreaterThanOrEqual(LONG.length);
});
