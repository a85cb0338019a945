import { useState } from 'react';
import { act, useApi, type InputOf, type OutputOf } from '../../api';
import { ActionForm } from '../../components/action';
import { Badge } from '../../components/page';
import { Loaded, Notice } from '../../components/states';
import { Table } from '../../components/table';
import { formatBytes } from '../../format';
import { t } from '../../i18n';

type Preview = OutputOf<'switchPreview'>;
type Choice = Pick<InputOf<'switchMaster'>, 'brokerId' | 'masterEpoch'>;
type Replica = Preview['group']['inSync'][number];

const isEligible = ({ inSync, masterBrokerId }: Preview['group'], id: number): boolean =>
  id !== masterBrokerId && inSync.some(({ brokerId, alive }) => brokerId === id && alive);

/** A planned switch. The candidates follow the cluster, and an election or a failure withdraws the choice. */
export function SwitchForm({ cluster, brokerName }: { cluster: string; brokerName: string }) {
  const preview = useApi('switchPreview', { brokerName }, { everyMs: 1000 });
  const [choice, setChoice] = useState<Choice>();
  const group = preview.isError ? undefined : preview.data?.group;
  const isValid = choice && group?.masterEpoch === choice.masterEpoch && isEligible(group, choice.brokerId);
  const run = async (): Promise<string> => {
    const chosen = choice as Choice;
    await act('switchMaster', { cluster, brokerName, ...chosen });
    return t('Replica {id} is now master of {name}', { id: chosen.brokerId, name: brokerName });
  };
  return (
    <ActionForm submit={t('Switch master')} isDisabled={!isValid} run={run}>
      <Loaded query={preview}>
        {(data) => <Candidates {...data} chosen={isValid ? choice.brokerId : undefined} choose={setChoice} />}
      </Loaded>
    </ActionForm>
  );
}

function Candidates({
  group,
  candidates,
  chosen,
  choose,
}: Preview & { chosen: number | undefined; choose: (choice: Choice) => void }) {
  const rows = [...group.inSync, ...group.notInSync].sort((a, b) => a.brokerId - b.brokerId);
  const stateOf = ({ brokerId, alive }: Replica) => {
    if (isEligible(group, brokerId)) return <Badge tone="good">{t('Eligible')}</Badge>;
    if (brokerId === group.masterBrokerId) return <Badge tone="accent">{t('Master')}</Badge>;
    return alive ? <Badge tone="warning">{t('Out of sync')}</Badge> : <Badge tone="bad">{t('Down')}</Badge>;
  };
  const change = { from: group.masterBrokerId ?? '–', to: chosen ?? '', epoch: group.masterEpoch + 1 };
  return (
    <>
      <p>{t('Choose the new master. Only a live replica in the SyncStateSet can take over.')}</p>
      <Table
        label={t('Candidates')}
        rows={rows}
        rowKey={({ brokerAddress }) => brokerAddress}
        columns={[
          {
            header: t('Candidate'),
            cell: (row) => (
              <label className="check">
                <input
                  type="radio"
                  name="brokerId"
                  disabled={!isEligible(group, row.brokerId)}
                  checked={row.brokerId === chosen}
                  onChange={() => choose({ brokerId: row.brokerId, masterEpoch: group.masterEpoch })}
                />
                {t('Replica {id}', { id: row.brokerId })}
              </label>
            ),
          },
          { header: t('Address'), cell: ({ brokerAddress }) => brokerAddress, className: 'mono', isSecondary: true },
          {
            header: t('Log end'),
            cell: ({ brokerId }) => formatBytes(candidates?.find((one) => one.brokerId === brokerId)?.maxOffset),
            className: 'number',
          },
          { header: t('State'), cell: stateOf },
        ]}
      />
      {chosen !== undefined && (
        <Notice
          tone={candidates ? 'accent' : 'warning'}
          title={t('Master: replica {from} → replica {to}, in epoch {epoch}', change)}
        >
          <p>
            {candidates
              ? t('The master pauses sends until its successor has caught up. No acknowledged message is lost.')
              : t('RocketMQ controllers do not wait for the successor: the last acknowledged messages may be lost.')}
          </p>
        </Notice>
      )}
    </>
  );
}
