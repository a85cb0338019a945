import { Send } from 'lucide-react';
import { act } from '../../api';
import { Action, ActionForm } from '../../components/action';
import { Check, Field, TextArea, type FormValues } from '../../components/fields';
import { t } from '../../i18n';

function propertyOf(line: string): [string, string] {
  const [, key, value] = /^([^=]+)=(.+)$/.exec(line) ?? [];
  if (key === undefined || value === undefined) throw new Error(t('Expected name=value, found "{line}"', { line }));
  return [key.trim(), value];
}

async function send(values: FormValues): Promise<string> {
  const { messageId } = await act('sendMessage', {
    topic: values.text('topic'),
    body: values.text('body'),
    // Subscriptions and searches trim a tag, and would never match one with a space around it.
    tags: values.text('tags').trim() || undefined,
    keys: values.split('keys', /\s+/),
    orderKey: values.optional('orderKey'),
    properties: Object.fromEntries(values.split('properties', /\r?\n/).map(propertyOf)),
    trace: values.flag('trace'),
  });
  return t('Sent message {messageId}', { messageId });
}

export function SendAction({ topic }: { topic: string }) {
  return (
    <Action label={t('Send message')} icon={Send} look="primary">
      <ActionForm submit={t('Send')} run={send}>
        <Field label={t('Topic')} name="topic" required defaultValue={topic} />
        <TextArea label={t('Body')} name="body" required rows={5} />
        <div className="fields">
          <Field label={t('Tag')} name="tags" />
          <Field label={t('Keys')} hint={t('Separated by spaces')} name="keys" />
          <Field label={t('Order key')} hint={t('Selects the queue')} name="orderKey" />
        </div>
        <TextArea label={t('Properties')} hint={t('One name=value per line')} name="properties" rows={2} />
        <Check label={t('Record a trace')} name="trace" />
      </ActionForm>
    </Action>
  );
}
