package batonmq.e2e;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

/**
 * A DefaultMQProducer with default settings, so it refreshes routes every 30 s. Threads send sequentially without
 * retrying; an exception or a status other than SEND_OK counts as a failure.
 *
 * <p>Events: ready; sent {n}, every 100 messages; failed {why}; done {acked, failed, longestMs}.
 */
public final class DefaultProducer {
    private final Events events = new Events();
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger acked = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicLong longest = new AtomicLong();

    private DefaultProducer() {
    }

    public static void main(String[] args) {
        Program.run(() -> new DefaultProducer().run(new Options(args)));
    }

    private void run(Options options) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer(options.text("group"));
        producer.setNamesrvAddr(options.text("namesrv"));
        producer.start();
        events.emit("ready");
        Thread[] threads = new Thread[options.number("threads", 4)];
        for (int i = 0; i < threads.length; i++) {
            threads[i] = new Thread(() -> send(producer, options.text("topic"), options.number("count")));
            threads[i].start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        events.emit("done", "acked", acked.get(), "failed", failed.get(), "longestMs", longest.get());
    }

    private void send(DefaultMQProducer producer, String topic, int count) {
        for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
            long start = System.nanoTime();
            try {
                SendStatus status = producer.send(new Message(topic, Body.of(i, 64))).getSendStatus();
                if (status == SendStatus.SEND_OK) {
                    acked.incrementAndGet();
                } else {
                    failed(status.name());
                }
            } catch (Exception rejected) {
                failed(String.valueOf(rejected).split("\n", 2)[0]);
            }
            longest.accumulateAndGet((System.nanoTime() - start) / 1_000_000, Math::max);
            if (i % 100 == 0) {
                events.emit("sent", "n", i);
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    private void failed(String why) {
        failed.incrementAndGet();
        events.emit("failed", "why", why);
    }
}
