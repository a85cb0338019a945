package batonmq.e2e;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs timed rounds with a client library, against any number of clusters. Arguments: threads, bodyBytes; delayMs, if the library
 * delays its messages. Commands on standard input:
 *
 * <pre>
 * open ADDRESS TOPIC MODE PER_SECOND   event: result
 * run ADDRESS TOPIC MILLISECONDS       event: result {messages, seconds, micros: the latencies as a JSON array}
 * close ADDRESS TOPIC                  event: result
 * </pre>
 *
 * <p>In mode {@code send}, the threads send in a closed loop. In mode {@code consume} they also wait while a push consumer is far behind, and
 * consumed messages are counted. In mode {@code paced}, sends follow a fixed schedule, and latency is from the scheduled time to the consumer,
 * so a stall counts for every message that it delays. It does not include delayMs. In mode {@code retry}, a failed send is repeated for up to
 * a minute. Otherwise it fails its command, whose result then has the field {@code error}.
 */
final class BenchRounds {
    interface Client extends AutoCloseable {
        void send(byte[] body) throws Exception;
    }

    interface Library {
        /** @param listener of the consumer, whose group has the name of the topic; null for no consumer */
        Client open(String address, String topic, Consumer<ByteBuffer> listener) throws Exception;
    }

    private static final int MAX_UNCONSUMED = 512;
    private static final long DRAIN_NANOS = 4_000_000_000L;
    private static final long PAUSE_NANOS = 1_000_000;
    private static final long RETRY_NANOS = 60_000_000_000L;

    private final Map<String, Load> loads = new HashMap<>();
    private final int threads;
    private final int bodyBytes;
    private final long delayNanos;
    private final ExecutorService pool;
    private final AtomicLong ids = new AtomicLong();

    BenchRounds(Options options) {
        threads = options.number("threads");
        bodyBytes = options.number("bodyBytes");
        delayNanos = options.number("delayMs", 0) * 1_000_000L;
        pool = Executors.newFixedThreadPool(threads);
    }

    void serve(Library library) throws Exception {
        Events events = new Events();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                events.emit("result", execute(library, line.split(" ")));
            } catch (Exception error) {
                events.emit("result", "error", error);
            }
        }
    }

    private Object[] execute(Library library, String[] words) throws Exception {
        String key = words[1] + " " + words[2];
        if (words[0].equals("run")) {
            return loads.get(key).run(Long.parseLong(words[3]) * 1_000_000);
        }
        if (words[0].equals("open")) {
            loads.put(key, new Load(library, words[1], words[2], words[3], Integer.parseInt(words[4])));
        } else {
            // Closing a consumer can wait for its long polls.
            Client client = loads.remove(key).client;
            new Thread(() -> closeQuietly(client)).start();
        }
        return new Object[0];
    }

    private static void closeQuietly(Client client) {
        try {
            client.close();
        } catch (Exception suspended) {
            // its cluster may have been suspended meanwhile
        }
    }

    private final class Load {
        private final Client client;
        private final boolean consumes;
        private final boolean retries;
        private final int perSecond;
        /** When each message of this round that has not been consumed was due, by id. */
        private final Map<Long, Long> unconsumed = new ConcurrentHashMap<>();
        private final Queue<Long> micros = new ConcurrentLinkedQueue<>();
        private final AtomicLong consumed = new AtomicLong();
        private volatile long lastConsumed;

        Load(Library library, String address, String topic, String mode, int perSecond) throws Exception {
            this.perSecond = perSecond;
            consumes = mode.equals("consume") || mode.equals("paced");
            retries = mode.equals("retry");
            client = library.open(address, topic, consumes ? this::onMessage : null);
            while (consumes && consumed.get() == 0) {
                send(System.nanoTime());
                Thread.sleep(20);
            }
        }

        Object[] run(long nanos) throws Exception {
            unconsumed.clear();
            micros.clear();
            consumed.set(0);
            long start = System.nanoTime();
            AtomicLong slots = new AtomicLong();
            List<Callable<Void>> senders = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                senders.add(() -> perSecond > 0 ? sendPaced(start, nanos, slots) : sendAtOnce(start + nanos));
            }
            for (Future<Void> sender : pool.invokeAll(senders)) {
                sender.get();
            }
            long sent = System.nanoTime();
            while (!unconsumed.isEmpty() && System.nanoTime() - sent < delayNanos + DRAIN_NANOS) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            if (perSecond > 0) {
                // A message that has not arrived counts with its latency so far.
                unconsumed.values().forEach(this::record);
            }
            double seconds = ((consumes ? Math.max(sent, lastConsumed) : sent) - start) / 1e9;
            return new Object[] {"messages", consumes ? consumed.get() : micros.size(), "seconds", seconds, "micros", micros.toString()};
        }

        private Void sendAtOnce(long end) throws Exception {
            do {
                long now = System.nanoTime();
                if (unconsumed.size() >= MAX_UNCONSUMED) {
                    LockSupport.parkNanos(5 * PAUSE_NANOS);
                } else {
                    send(now);
                    record(now);
                }
            } while (System.nanoTime() < end);
            return null;
        }

        private Void sendPaced(long start, long nanos, AtomicLong slots) throws Exception {
            while (true) {
                long offset = slots.getAndIncrement() * 1_000_000_000L / perSecond;
                if (offset >= nanos) {
                    return null;
                }
                while (System.nanoTime() < start + offset) {
                    LockSupport.parkNanos(start + offset - System.nanoTime());
                }
                send(start + offset);
            }
        }

        private void send(long scheduled) throws Exception {
            long id = ids.incrementAndGet();
            if (consumes) {
                unconsumed.put(id, scheduled + delayNanos);
            }
            while (true) {
                try {
                    client.send(ByteBuffer.allocate(bodyBytes).putLong(id).array());
                    return;
                } catch (Exception error) {
                    if (!retries || System.nanoTime() - scheduled > RETRY_NANOS) {
                        throw error;
                    }
                    LockSupport.parkNanos(10 * PAUSE_NANOS);
                }
            }
        }

        private void onMessage(ByteBuffer body) {
            long id = body.getLong(0);
            unconsumed.computeIfPresent(id, (key, due) -> {
                if (perSecond > 0) {
                    record(due);
                }
                lastConsumed = System.nanoTime();
                consumed.incrementAndGet();
                return null;
            });
        }

        private void record(long since) {
            micros.add((System.nanoTime() - since) / 1000);
        }
    }
}
