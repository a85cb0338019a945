import { useState } from 'react';
import { ApiError, useApi, type OutputOf } from '../../api';
import { Check } from '../../components/fields';
import { Badge, Card, Page, Values } from '../../components/page';
import { Empty, Loaded, Notice } from '../../components/states';
import { Table } from '../../components/table';
import { formatBytes, formatDuration, formatList, formatTime } from '../../format';
import { t } from '../../i18n';
import { links, useUrlState } from '../../links';
import { LetterCard } from '../dead-letters/letter-card';
import { indentJson } from './indent-json';
import { MessageTrack } from './message-track';

type Message = OutputOf<'message'>;

export function MessagePage() {
  const [{ topic = '', broker = '', queue, offset, id }] = useUrlState();
  const position = { topic, brokerName: broker, queueId: Number(queue), offset: Number(offset), id };
  const reference = id && offset === undefined ? { topic, id } : position;
  const query = useApi('message', reference, { everyMs: false });
  const group = /^%DLQ%(.+)/.exec(topic)?.[1];
  const parent =
    group === undefined
      ? { label: topic || t('Messages'), href: links.messages({ topic }) }
      : { label: `${t('Dead letters')}: ${group}`, href: links.deadLetters(group) };
  return (
    <Page title={t('Message')} parent={parent} subtitle={offset !== undefined && `${broker} / ${queue} @ ${offset}`}>
      <Loaded query={query}>
        {(message) => (
          <>
            {message.failureReason && (
              <Notice tone="bad" title={t('Last error')}>
                <p>{message.failureReason}</p>
              </Notice>
            )}
            {group !== undefined && message.messageId && <LetterCard group={group} id={message.messageId} />}
            <Body {...message} />
            <MessageTrack reference={reference} />
            <div className="columns">
              <Details {...message} />
              <Card title={t('Properties')}>
                <Values kind="facts" values={Object.entries(message.properties)} />
              </Card>
            </div>
            {message.messageId && <Traces messageId={message.messageId} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Body({ body, bytes, encoding, isTruncated }: Message) {
  const [isFormatted, setFormatted] = useState(true);
  const formatted = encoding === 'utf8' ? indentJson(body) : undefined;
  const note = (
    <>
      {formatBytes(bytes)}
      <Badge>{encoding === 'base64' ? 'Base64' : formatted ? 'JSON' : 'UTF-8'}</Badge>
      {isTruncated && <Badge tone="warning">{t('Only the start is shown')}</Badge>}
    </>
  );
  const toggle = formatted && (
    <Check label={t('Format')} checked={isFormatted} onChange={() => setFormatted(!isFormatted)} />
  );
  return (
    <Card title={t('Body')} note={note} actions={toggle}>
      <pre tabIndex={0}>{(isFormatted && formatted) || body}</pre>
    </Card>
  );
}

function Details(message: Message) {
  return (
    <Card title={t('Details')}>
      <Values
        kind="facts"
        values={[
          [t('Message ID'), <span className="mono">{message.messageId}</span>],
          [t('Tag'), message.tags || '–'],
          [t('Keys'), formatList(message.keys)],
          [t('Sent'), `${formatTime(message.bornTimestamp)} · ${message.bornHost}`],
          [t('Stored'), `${formatTime(message.storeTimestamp)} · ${message.storeHost}`],
          [t('Attempt'), message.attempt],
        ]}
      />
    </Card>
  );
}

function Traces({ messageId }: { messageId: string }) {
  const query = useApi('traces', { messageId });
  if (query.error instanceof ApiError && query.error.code === 'DENIED') {
    return (
      <Card title={t('Trace')}>
        <Empty
          title={t('The trace cannot be read')}
          hint={t('Reading traces needs the permission Get on the trace topic.')}
        />
      </Card>
    );
  }
  return (
    <Card title={t('Trace')}>
      <Loaded query={query}>
        {({ items }) => (
          <Table
            label={t('Trace')}
            rows={items.map((trace, at) => ({ ...trace, key: String(at) }))}
            rowKey={({ key }) => key}
            empty={<Empty title={t('No trace')} hint={t('Only clients with tracing enabled record one.')} />}
            columns={[
              { header: t('Time'), cell: ({ atMs }) => formatTime(atMs) },
              { header: t('Step'), cell: ({ type }) => t(type === 'Pub' ? 'Produced' : 'Consumed') },
              { header: t('Group'), cell: ({ group }) => group },
              { header: t('Client'), cell: ({ clientHost }) => clientHost, className: 'mono' },
              { header: t('Duration'), cell: ({ costMs }) => formatDuration(costMs), className: 'number' },
              {
                header: t('Result'),
                cell: ({ isOk }) => <Badge tone={isOk ? 'good' : 'bad'}>{t(isOk ? 'Succeeded' : 'Failed')}</Badge>,
                className: 'end',
              },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
