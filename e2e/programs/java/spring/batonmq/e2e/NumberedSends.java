package batonmq.e2e;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sends 0, 1, 2, ... in one thread for each kind of send. A failed send is repeated, so that the order is defined. */
final class NumberedSends {
    interface Send {
        /** Returns when the broker has acknowledged the number. */
        void send(int n) throws Exception;
    }

    private static final long PAUSE_MS = 100;

    private final Events events;
    private volatile boolean finishing;

    NumberedSends(Events events) {
        this.events = events;
    }

    /** Sends until a line arrives on standard input, emits {@code sent}, and returns when standard input ends. */
    void run(Map<String, Send> kinds) throws Exception {
        List<Thread> threads = new ArrayList<>();
        kinds.forEach((kind, send) -> threads.add(new Thread(() -> sendAll(kind, send), kind)));
        threads.forEach(Thread::start);
        if (System.in.read() < 0) {
            return;
        }
        finishing = true;
        for (Thread thread : threads) {
            thread.join();
        }
        events.emit("sent");
        Stop.await();
    }

    private void sendAll(String kind, Send send) {
        int n = 0;
        while (!finishing) {
            try {
                Thread.sleep(PAUSE_MS);
                send.send(n);
                events.emit("acked", "kind", kind, "n", n++);
            } catch (Exception failed) {
                events.emit("rejected", "kind", kind, "why", failed);
            }
        }
    }
}
