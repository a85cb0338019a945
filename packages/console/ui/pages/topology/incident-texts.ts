import type { Incident } from '@batonmq/admin';
import type { Election } from '@batonmq/admin/internals';
import type { Tone } from '../../components/page';
import { formatBytes } from '../../format';
import { t, type Text } from '../../i18n';

/** A badge, and the sentences that explain it. */
export interface Verdict {
  readonly tone: Tone;
  readonly label: string;
  readonly text: string;
}

const CAUSES: Partial<Record<string, readonly [Tone, label: Text, text: Text]>> = {
  'master-stopped': ['accent', 'Graceful stop', '{who} was stopped in an orderly way, as in a restart or an upgrade.'],
  'master-disconnected': [
    'bad',
    'Crash',
    '{who} closed its connection without notice: the process crashed or was killed, or the connection was reset.',
  ],
  'master-unresponsive': [
    'bad',
    'Not responding',
    '{who} went silent with its connection open: it froze, or its machine lost power or network.',
  ],
  'master-disk-failed': ['bad', 'Disk failure', '{who} stepped down because its disk failed or did not respond.'],
  'master-unfit': [
    'warning',
    'Unfit master',
    '{who} handed over because of its disk, or because others could not reach it.',
  ],
  'master-lost': ['bad', 'Master lost', '{who} was gone, and the controller cannot tell why.'],
  'master-restarted': [
    'warning',
    'Master restarted',
    '{who} was found restarted. No controller saw it go, so the controllers were probably down too.',
  ],
  'election-not-accepted': ['warning', 'Elected broker did not accept', '{who} was elected, but did not take over.'],
  'longer-log': ['neutral', 'Another replica had more messages', '{who} was elected, but had a shorter log.'],
  'broker-request': ['neutral', 'Replica available', 'The group had no master, and a replica could be elected.'],
  operator: ['accent', 'Planned switch', 'An operator chose the new master.'],
  preferred: ['accent', 'Preferred master returned', 'A replica with a better election priority had caught up.'],
  adopted: ['neutral', 'Restored state', 'The controllers took over a running group, or restored it from a backup.'],
};
const FIRST = ['neutral', 'First master', 'The group was started for the first time.'] as const;
const FORCED = ['bad', 'Forced election', 'An operator chose the new master without a handover.'] as const;

const RISKS: Partial<Record<string, Text>> = {
  forced: 'The election was unclean: the new master was not known to have every acknowledged message.',
  'power-loss': 'The new master had lost power before it synced its log, and no intact replica was left.',
  unreplicated: 'The old master acknowledged messages before they were replicated (inSyncReplicas=1).',
  unknown: 'A Java broker took part, or the last master is not known.',
};

function nameOf({ candidates }: Election, id: number | undefined): string {
  const address = candidates.find(({ brokerId }) => brokerId === id)?.address;
  const name = t('Replica {id}', { id: id ?? '?' });
  return address ? `${name} (${address})` : name;
}

export function causeOf(step: Election): Verdict {
  const isFirst = step.masterEpoch === 1 && step.masterBrokerId !== undefined;
  const isForced = step.cause === 'operator' && step.lossRisk !== undefined;
  const [tone = 'neutral', label, text] = (isFirst ? FIRST : isForced ? FORCED : CAUSES[step.cause]) ?? [];
  const who = nameOf(step, step.formerMasterBrokerId);
  return { tone, label: label ? t(label) : step.cause, text: text ? t(text, { who }) : '' };
}

/** What one step led to. */
export function resultOf(step: Election): string {
  const { masterBrokerId: id, masterEpoch: epoch, candidates } = step;
  if (id !== undefined) return t('{who} was elected in epoch {epoch}.', { who: nameOf(step, id), epoch });
  return candidates.some(({ alive, inSync }) => alive && inSync)
    ? t('No replica could be elected.')
    : t('No replica could be elected: no member of the SyncStateSet was up.');
}

export function titleOf({ steps }: Incident): string {
  const [{ brokerName: name, formerMasterBrokerId: from }] = steps;
  const last = steps.at(-1) as Election;
  if (last.isOngoing) return t('{name} has no master', { name });
  const to = last.masterBrokerId;
  if (to === undefined && last.durationMs === undefined) return t('{name}: no replica could be elected', { name });
  if (to === undefined || to === from) {
    return t('{name}: no master until replica {to} was back', { name, to: to ?? last.formerMasterBrokerId ?? '?' });
  }
  if (from === undefined) return t('{name}: replica {to} became master', { name, to });
  return t('{name}: replica {to} took over from replica {from}', { name, from, to });
}

export function lossOf({ steps, loss: { verdict, bytes } }: Incident): Verdict {
  const risks = [...new Set(steps.flatMap(({ lossRisk = '' }) => RISKS[lossRisk] ?? []))].map((risk) => t(risk));
  const truncations = steps
    .flatMap((step) => step.truncations)
    .map(({ brokerId: id, bytes }) =>
      bytes === 0
        ? t('Replica {id} came back with nothing that the new master lacks.', { id })
        : t('Replica {id} truncated {bytes} to follow the new master.', { id, bytes: formatBytes(bytes) }),
    );
  const of = (tone: Tone, label: string, ...texts: string[]): Verdict => ({ tone, label, text: texts.join(' ') });
  if (verdict === 'lost') {
    const text = t('About {bytes} of the newest messages are lost.', { bytes: formatBytes(bytes) });
    return of('bad', t('Lost {bytes}', { bytes: formatBytes(bytes) }), text, ...risks, ...truncations);
  }
  if (verdict === 'possible') return of('warning', t('Loss possible'), t('The newest messages may be lost.'), ...risks);
  if (verdict === 'unknown') return of('neutral', t('Loss unknown'), ...risks, ...truncations);
  if (steps.at(-1)?.isOngoing) {
    return of('neutral', t('No loss so far'), t('Nothing is lost if a replica of the SyncStateSet returns intact.'));
  }
  return of('good', t('No loss'), t('No acknowledged message was lost.'), ...truncations);
}
