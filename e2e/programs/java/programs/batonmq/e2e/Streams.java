package batonmq.e2e;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ordinary, ordered and transactional traffic, whatever the client library. Each kind has its own topic and consumer group, named
 * {@code <prefix>-<kind>}. A body is {@code <kind> <key> <number>}; a failed send is not repeated. Every fifth transaction is rolled back.
 *
 * <p>Events: ready; sent, failed, rolledBack and received, each with {body, atMs}; quiet, after a line on standard input has stopped the senders.
 */
final class Streams {
    /** Of each producer and consumer, so that each proxy has one. */
    static final int INSTANCES = 3;
    private static final int KEYS_PER_SENDER = 2;
    private static final long PAUSE_MS = Long.getLong("streams.pauseMs", 200);

    interface Sender {
        /** Returns once the message is acknowledged. A transactional sender then calls {@link #decide}. */
        void send(int key, String body) throws Exception;
    }

    private final Events events = new Events();
    private final Set<String> sending = ConcurrentHashMap.newKeySet();
    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** The argument {@code kinds}, separated by commas; by default all. */
    static List<String> kinds(Options options) {
        return List.of(options.text("kinds", "ordinary,ordered,transactional").split(","));
    }

    /** Repeats a step of the start: on a busy machine, the first requests of a JVM time out. */
    static <T> T starting(Callable<T> step) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                return step.call();
            } catch (Exception failed) {
                if (attempt == 10) {
                    throw failed;
                }
            }
        }
    }

    void addSender(String kind, int instance, Sender sender) {
        threads.add(new Thread(() -> {
            for (int n = 0; !isStopping; n++) {
                int key = kind.equals("ordered") ? instance * KEYS_PER_SENDER + n % KEYS_PER_SENDER : instance;
                sendOne(sender, key, kind + " " + key + " " + n);
            }
        }));
    }

    /** Runs the local transaction. @return whether it is committed */
    boolean decide(String body) {
        if (body.endsWith("0") || body.endsWith("5")) {
            return false;
        }
        committed.add(body);
        return true;
    }

    /** The response to a broker's check: null while undecided. */
    Boolean check(byte[] bytes) {
        String body = new String(bytes, StandardCharsets.UTF_8);
        return sending.contains(body) ? null : committed.contains(body);
    }

    void received(byte[] body) {
        emit("received", new String(body, StandardCharsets.UTF_8), null);
    }

    void run() throws Exception {
        threads.forEach(Thread::start);
        events.emit("ready");
        System.in.read();
        isStopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
        events.emit("quiet");
        Stop.await();
    }

    private void sendOne(Sender sender, int key, String body) {
        sending.add(body);
        Exception error = null;
        try {
            sender.send(key, body);
        } catch (Exception failed) {
            error = failed;
        }
        sending.remove(body);
        // A committed transaction must arrive even if the call that reports the commit has failed.
        boolean isOwed = body.startsWith("transactional") ? committed.contains(body) : error == null;
        emit(isOwed ? "sent" : error == null ? "rolledBack" : "failed", body, error);
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException interrupted) {
            isStopping = true;
        }
    }

    private void emit(String event, String body, Exception error) {
        events.emit(event, "body", body, "atMs", System.currentTimeMillis(), "error", error);
    }
}
