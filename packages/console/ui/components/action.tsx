import { useIsMutating, useMutation } from '@tanstack/react-query';
import { Trash2, type LucideIcon } from 'lucide-react';
import { createContext, useContext, useEffect, useRef, useState, type MouseEvent, type ReactNode } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { refresh, useSession } from '../api';
import { t } from '../i18n';
import { Dialog } from './dialog';
import { Field, FormValues } from './fields';
import { ErrorNotice } from './states';
import { toast } from './toast';

interface ActionProps {
  readonly label: string;
  /** Of the dialog. Default: the label. */
  readonly title?: string;
  readonly icon: LucideIcon;
  /** `icon` shows only the icon, and uses the title as the button's name. */
  readonly look?: 'primary' | 'danger' | 'icon';
  /** An `ActionForm`, rendered only while the dialog is open. */
  readonly children: ReactNode;
}

const CloseDialog = createContext(() => {});

/** A button that opens the dialog of a change. A read-only console has none. */
export function Action({ label, title = label, icon: Icon, look, children }: ActionProps) {
  const [isOpen, setOpen] = useState(false);
  // Closing would neither cancel a running change nor show its error.
  const isRunning = useIsMutating() > 0;
  if (useSession().data?.readOnly !== false) return null;
  const name = look === 'icon' ? title : undefined;
  return (
    <>
      <button type="button" className={look} aria-label={name} title={name} onClick={() => setOpen(true)}>
        <Icon />
        {look !== 'icon' && label}
      </button>
      {isOpen && (
        <Dialog title={title} isLocked={isRunning} onClose={() => setOpen(false)}>
          {(close) => <CloseDialog value={close}>{children}</CloseDialog>}
        </Dialog>
      )}
    </>
  );
}

interface ActionFormProps {
  readonly submit: string;
  readonly isDangerous?: boolean;
  readonly isDisabled?: boolean;
  /** @returns the confirmation to show */
  readonly run: (values: FormValues) => Promise<string>;
  /** The URL to open afterwards. */
  readonly next?: string | undefined;
  readonly children: ReactNode;
}

/** A change may fail so quickly that the second click of a double click would repeat it. */
function onlyFirstClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault();
}

/** Runs a change, once. The dialog stays open and shows the error if it fails. */
export function ActionForm({ submit, isDangerous, isDisabled, run, next, children }: ActionFormProps) {
  const close = useContext(CloseDialog);
  const form = useRef<HTMLFormElement>(null);
  const initial = useRef<FormValues>(undefined);
  useEffect(() => {
    initial.current = new FormValues(form.current as HTMLFormElement);
  }, []);
  // The second click of a double click arrives before React has disabled the button.
  const isSubmitted = useRef(false);
  const { mutate, error, isPending } = useMutation({
    mutationFn: run,
    onError: () => {
      isSubmitted.current = false;
    },
    onSuccess: (confirmation) => {
      close();
      toast(confirmation);
      if (next !== undefined) navigate(next);
    },
    // After React has left a page whose subject was deleted.
    onSettled: () => void setTimeout(refresh),
  });
  return (
    <form
      ref={form}
      onSubmit={(event) => {
        event.preventDefault();
        if (isSubmitted.current) return;
        isSubmitted.current = true;
        mutate(new FormValues(event.currentTarget, initial.current));
      }}
    >
      {children}
      {error && <ErrorNotice error={error} />}
      <div className="actions">
        <button type="button" disabled={isPending} onClick={close}>
          {t('Cancel')}
        </button>
        <button
          className={isDangerous ? 'primary danger' : 'primary'}
          disabled={isDisabled || isPending}
          onClick={onlyFirstClick}
        >
          {submit}
        </button>
      </div>
    </form>
  );
}

interface DeleteProps extends Pick<ActionFormProps, 'next'> {
  readonly name: string;
  readonly consequence: string;
  readonly look?: 'danger' | 'icon';
  readonly run: () => Promise<unknown>;
}

/** Deletes something after the user has typed its name. */
export function DeleteAction({ look = 'danger', ...props }: DeleteProps) {
  return (
    <Action label={t('Delete')} title={t('Delete {name}', { name: props.name })} icon={Trash2} look={look}>
      <DeleteForm {...props} />
    </Action>
  );
}

function DeleteForm({ name, consequence, run, next }: DeleteProps) {
  const [typed, setTyped] = useState('');
  const remove = (): Promise<string> => run().then(() => t('Deleted {name}', { name }));
  return (
    <ActionForm submit={t('Delete')} isDangerous isDisabled={typed !== name} run={remove} next={next}>
      <p>{consequence}</p>
      <Field
        label={t('Type {name} to confirm', { name })}
        value={typed}
        onChange={(event) => setTyped(event.target.value)}
      />
    </ActionForm>
  );
}
