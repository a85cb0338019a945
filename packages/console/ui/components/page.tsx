import { ChevronRight } from 'lucide-react';
import { useEffect, useId, type ReactNode } from 'react';
import { Link } from 'wouter';

interface PageProps {
  readonly title: string;
  readonly parent?: { readonly label: string; readonly href: string };
  readonly subtitle?: ReactNode;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

export function Page({ title, parent, subtitle, actions, children }: PageProps) {
  useEffect(() => {
    document.title = `${title} · BatonMQ`;
  }, [title]);
  return (
    <>
      <header className="page-header">
        <div>
          {parent && (
            <div className="breadcrumb">
              <Link href={parent.href}>{parent.label}</Link>
              <ChevronRight />
            </div>
          )}
          <h1>{title}</h1>
          {subtitle && <p className="muted">{subtitle}</p>}
        </div>
        <div className="actions">{actions}</div>
      </header>
      {children}
    </>
  );
}

interface CardProps {
  readonly title: string;
  /** Shown beside the title. */
  readonly note?: ReactNode;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

export function Card({ title, note, actions, children }: CardProps) {
  const id = useId();
  return (
    <section className="card" aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        <div className="note">{note}</div>
        {actions && <div className="actions">{actions}</div>}
      </header>
      {children}
    </section>
  );
}

/** Labelled values: `stats` are a row of large numbers, `facts` a list. */
export function Values({
  kind,
  values,
}: {
  kind: 'stats' | 'facts';
  values: readonly (readonly [string, ReactNode])[];
}) {
  return (
    <dl className={kind}>
      {values.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export type Tone = 'neutral' | 'good' | 'warning' | 'bad' | 'accent';

export function Badge({ tone = 'neutral', children }: { tone?: Tone; children: ReactNode }) {
  return <span className={`badge ${tone}`}>{children}</span>;
}
