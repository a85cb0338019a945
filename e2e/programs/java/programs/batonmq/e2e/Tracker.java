package batonmq.e2e;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks the messages of one producer. Thread {@code n % threads} sends number n, in increasing order.
 *
 * <p>Events, each with {@code mode}: tick {acked, failed, pauseMs, quietMs} four times a second: what happened since the last one, the
 * longest time that a thread has gone without an acknowledgement, and the consumer without a message; failed {why}, once for each reason;
 * end {acked, failed, lost, disordered, repeated}.
 */
final class Tracker {
    private static final int TICK_MS = 250;
    private static final int TIME_LIMIT_MS = 120_000;
    private static final int MAX_REASONS = 20;

    private final Events events;
    private final String mode;
    private final BitSet acknowledged = new BitSet();
    private final BitSet consumed = new BitSet();
    /** Delivered after a later message from the same thread. */
    private final BitSet late = new BitSet();
    private final Set<String> reasons = new HashSet<>();
    private final long[] lastAck;
    private final int[] lastConsumed;
    private long lastMessage;
    private int acked;
    private int failed;
    private long pause;
    private long quiet;
    private int allFailed;
    private int repeated;

    Tracker(Events events, String mode, int threads) {
        this.events = events;
        this.mode = mode;
        this.lastAck = new long[threads];
        this.lastConsumed = new int[threads];
        Thread ticking = new Thread(this::tick);
        ticking.setDaemon(true);
        ticking.start();
    }

    synchronized void acknowledged(int number) {
        long now = System.nanoTime();
        int thread = number % lastAck.length;
        pause = Math.max(pause, since(lastAck[thread], now));
        lastAck[thread] = now;
        acknowledged.set(number);
        acked++;
    }

    synchronized void failed(String why) {
        failed++;
        allFailed++;
        // Numbers and addresses differ each time.
        String reason = why.replaceAll("\\d+", "N");
        if (reasons.size() < MAX_REASONS && reasons.add(reason)) {
            events.emit("failed", "mode", mode, "why", why);
        }
    }

    synchronized void consumed(int number) {
        long now = System.nanoTime();
        quiet = Math.max(quiet, since(lastMessage, now));
        lastMessage = now;
        if (consumed.get(number)) {
            repeated++;
            return;
        }
        consumed.set(number);
        int thread = number % lastConsumed.length;
        if (number < lastConsumed[thread]) {
            late.set(number);
        }
        lastConsumed[thread] = Math.max(number, lastConsumed[thread]);
    }

    /** Waits until all acknowledged messages are consumed and emits the totals. */
    void end() throws InterruptedException {
        long end = System.currentTimeMillis() + TIME_LIMIT_MS;
        while (lost() > 0 && System.currentTimeMillis() < end) {
            Thread.sleep(100);
        }
        int lost = lost();
        synchronized (this) {
            // A failed send may be stored at any time, or never.
            late.and(acknowledged);
            events.emit("end", "mode", mode, "acked", acknowledged.cardinality(), "failed", allFailed, "lost", lost,
                "disordered", late.cardinality(), "repeated", repeated);
        }
    }

    private synchronized int lost() {
        BitSet missing = (BitSet) acknowledged.clone();
        missing.andNot(consumed);
        return missing.cardinality();
    }

    private void tick() {
        while (true) {
            try {
                Thread.sleep(TICK_MS);
            } catch (InterruptedException over) {
                return;
            }
            synchronized (this) {
                long now = System.nanoTime();
                for (long last : lastAck) {
                    pause = Math.max(pause, since(last, now));
                }
                quiet = Math.max(quiet, since(lastMessage, now));
                events.emit("tick", "mode", mode, "acked", acked, "failed", failed, "pauseMs", pause, "quietMs", quiet);
                acked = 0;
                failed = 0;
                pause = 0;
                quiet = 0;
            }
        }
    }

    /** 0 before the first one. */
    private static long since(long last, long now) {
        return last == 0 ? 0 : (now - last) / 1_000_000;
    }
}
