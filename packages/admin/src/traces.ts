/** One send or consumption of a message. @source TraceView */
export interface Trace {
  readonly type: 'Pub' | 'Sub';
  readonly group: string;
  readonly clientHost: string;
  /** Epoch ms, by the client's clock. */
  readonly atMs: number;
  readonly costMs: number;
  readonly isOk: boolean;
}

/** Records end with \u0002, fields with \u0001; their order is that of broker.md 16. */
export function tracesOf(text: string, id: string, clientHost: string): Trace[] {
  const records = text.split('\u0002').map((record) => record.split('\u0001'));
  const begun = new Map(records.flatMap((one) => (one[0] === 'SubBefore' ? [[one[4], one] as const] : [])));
  return records.flatMap((one): Trace[] => {
    if (one[0] === 'Pub' && one[5] === id) {
      return [
        {
          type: 'Pub',
          group: one[3] ?? '',
          clientHost,
          atMs: Number(one[1]),
          costMs: Number(one[10]),
          isOk: one[13] === 'true',
        },
      ];
    }
    if (one[0] !== 'SubAfter' || one[2] !== id) return [];
    const before = begun.get(one[1]);
    const group = one[8] ?? before?.[3] ?? '';
    return [
      {
        type: 'Sub',
        group,
        clientHost,
        atMs: Number(one[7] ?? before?.[1]),
        costMs: Number(one[3]),
        isOk: one[4] === 'true',
      },
    ];
  });
}
