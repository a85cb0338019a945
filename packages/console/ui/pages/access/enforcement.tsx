import { useApi } from '../../api';
import { Notice } from '../../components/states';
import { formatList } from '../../format';
import { t } from '../../i18n';

/** Says whether the brokers apply the users and policies of this page. */
export function Enforcement() {
  const enforcement = useApi('accessEnforcement', {}, { everyMs: 10_000 }).data?.enforcement;
  if (enforcement === undefined || enforcement.groupCount === 0) return null;
  const { groupCount, withoutAuthentication, withoutAuthorization } = enforcement;
  if (withoutAuthentication.length > 0) {
    const names = formatList(withoutAuthentication);
    const isOff = withoutAuthentication.length === groupCount;
    return (
      <Notice
        tone="warning"
        title={isOff ? t('Access control is off') : t('Access control is off at {names}', { names })}
      >
        <p>{t('No password is checked. To turn it on, set authenticationEnabled and authorizationEnabled.')}</p>
      </Notice>
    );
  }
  if (withoutAuthorization.length > 0) {
    return (
      <Notice
        tone="warning"
        title={t('Policies are not checked at {names}', { names: formatList(withoutAuthorization) })}
      >
        <p>{t('Passwords are checked, but every user may do everything. Set authorizationEnabled.')}</p>
      </Notice>
    );
  }
  return (
    <Notice tone="good" title={t('Access control is on')}>
      <p>{t('The brokers check passwords and policies.')}</p>
    </Notice>
  );
}
