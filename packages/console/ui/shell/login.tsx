import { useMutation } from '@tanstack/react-query';
import { logIn } from '../api';
import { Field, FormValues } from '../components/fields';
import { Page } from '../components/page';
import { ErrorNotice } from '../components/states';
import { t } from '../i18n';
import { Brand, Preferences } from './preferences';

/** Shown at any URL, which opens after the login. */
export function Login() {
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
