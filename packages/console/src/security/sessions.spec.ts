import { SESSION_LIMITS, Sessions } from './sessions';

const { idleMs, lifetimeMs, perUser, total } = SESSION_LIMITS;

describe('Sessions', () => {
  let nowMs: number;
  let sessions: Sessions<{ stop(): Promise<void> }>;
  const stop = jest.fn(async () => {});
  const open = (user = 'ann'): string => sessions.open(user, () => ({ stop }));
  beforeEach(() => {
    nowMs = 0;
    stop.mockClear();
    sessions = new Sessions(() => nowMs);
  });

  it('finds a session only by its token, and not after it is closed', () => {
    const token = open();
    expect([token, token.slice(1), '', undefined].map((one) => sessions.find(one)?.user)).toEqual([
      'ann',
      undefined,
      undefined,
      undefined,
    ]);
    sessions.close(token);
    expect(sessions.find(token)).toBeUndefined();
    expect(stop).toHaveBeenCalledTimes(1);
  });

  it('ends an idle session, and a busy one at the end of its lifetime', () => {
    const idle = open();
    const busy = open();
    for (; nowMs <= lifetimeMs; nowMs += idleMs) {
      expect(sessions.find(busy)).toBeDefined();
      if (nowMs > idleMs) expect(sessions.find(idle)).toBeUndefined();
    }
    expect(sessions.find(busy)).toBeUndefined();
    expect(stop).toHaveBeenCalledTimes(2);
  });

  it('lets a user displace only its own sessions', () => {
    const other = open('bob');
    const tokens = Array.from({ length: total }, () => open());
    expect(tokens.filter((token) => sessions.find(token))).toEqual(tokens.slice(-perUser));
    expect(sessions.find(other)).toBeDefined();
  });

  it('is bounded', () => {
    for (let user = 0; user < total; user++) open(String(user));
    expect(open).toThrow(expect.objectContaining({ code: 'TOO_MANY_REQUESTS' }));
  });
});
