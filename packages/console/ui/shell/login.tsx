import { useMutation } from '@tanstack/react-query';
import { logIn, useSession } from '../api';
import { Field, FormValues } from '../components/fields';
import { Page } from '../components/page';
import { ErrorNotice, Notice } from '../components/states';
import { t } from '../i18n';
import { Brand, Preferences } from './preferences';

const ENDS = {
  revoked: 'Your password was changed, or your user was disabled or deleted.',
  expired: 'It has expired, or the console was restarted.',
} as const;

/** Shown at any URL, which opens after the login. */
export function Login() {
  const ended = useSession().data?.ended;
  const { mutate, error, isPending } = useMutation({
    mutationFn: (values: FormValues) => logIn(values.text('username'), values.text('password')),
    gcTime: 0,
  });
  return (
    <main className="login">
      <Brand />
      <form
        onSubmit={(event) => {
          event.preventDefault();
          return mutate(new FormValues(event.currentTarget));
        }}
      >
        <Page title={t('Log in')} subtitle={t('Use your account of the cluster. Its permissions apply here.')}>
          {ended && (
            <Notice tone="warning" title={t('Your session has ended')}>
              <p>{t(ENDS[ended])}</p>
            </Notice>
          )}
          <Field label={t('User name')} name="username" autoComplete="username" required autoFocus />
          <Field label={t('Password')} name="password" type="password" autoComplete="current-password" required />
          {error && <ErrorNotice error={error} />}
          <button className="primary" disabled={isPending}>
            {t('Log in')}
          </button>
        </Page>
      </form>
      <div className="tools">
        <Preferences />
      </div>
    </main>
  );
}
