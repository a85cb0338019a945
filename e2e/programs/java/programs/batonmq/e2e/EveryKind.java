package batonmq.e2e;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;

/**
 * Every kind of producer and consumer of the unmodified client, side by side in one JVM. Each of {@code kinds} has a topic of its name
 * after {@code prefix}, a producer that sends the numbers {@code 0 .. count-1} to it one after the other, each until it is
 * acknowledged, and a consumer.
 *
 * <p>Arguments: namesrv, prefix, kinds (joined with commas), count, rate (of each). Events: ready; acked {kind, n}; rejected {kind, n, why};
 * consumed {kind, n, queue, id}; sent, when all have been; done.
 */
public final class EveryKind {
    private enum Kind {
        SYNC(Sending::plain, Receiving::push),
        ASYNC(Sending::async, Receiving::litePull),
        BATCH(Sending::batch, Receiving::pull),
        ORDERED(Sending::ordered, Receiving::orderly),
        DELAYED(Sending::delayed, Receiving::push),
        TRANSACTIONAL(Sending::transactional, Receiving::push),
        REQUEST(Sending::request, Receiving::replying),
        BROADCAST(Sending::plain, Receiving::broadcasting),
        FILTERED(Sending::plain, Receiving::bySql),
        POPPED(Sending::plain, Receiving::pop),
        TRACED(Sending::plain, Receiving::traced);

        final Sending sending;
        final Receiving receiving;

        Kind(Sending sending, Receiving receiving) {
            this.sending = sending;
            this.receiving = receiving;
        }
    }

    private final Events events = new Events();
    private final Options options;
    private final String namesrv;
    private final AtomicInteger sending = new AtomicInteger();

    private EveryKind(String[] args) {
        options = new Options(args);
        namesrv = options.text("namesrv");
    }

    public static void main(String[] args) {
        Program.run(() -> new EveryKind(args).run());
    }

    private void run() throws Exception {
        String[] names = options.text("kinds").split(",");
        sending.set(names.length);
        for (String name : names) {
            Kind kind = Kind.valueOf(name);
            kind.receiving.start(namesrv, topicOf(kind), message -> {
                long number = Body.numberOf(message.getBody());
                if (number >= 0) {
                    events.emit("consumed", "kind", kind, "n", number, "queue", message.getQueueId(), "id", message.getMsgId());
                }
            });
        }
        for (String name : names) {
            Kind kind = Kind.valueOf(name);
            DefaultMQProducer producer = producerOf(kind);
            new Thread(() -> sendAll(kind, producer), "sender-" + kind).start();
        }
        events.emit("ready");
        Stop.await();
        events.emit("done");
    }

    private String topicOf(Kind kind) {
        return options.text("prefix") + kind;
    }

    private DefaultMQProducer producerOf(Kind kind) throws Exception {
        DefaultMQProducer producer;
        if (kind == Kind.TRANSACTIONAL) {
            producer = new TransactionMQProducer(topicOf(kind) + "-p");
            ((TransactionMQProducer) producer).setTransactionListener(Sending.COMMITS);
        } else {
            producer = new DefaultMQProducer(topicOf(kind) + "-p", kind == Kind.TRACED, null);
        }
        producer.setNamesrvAddr(namesrv);
        producer.setPollNameServerInterval(1000);
        producer.setHeartbeatBrokerInterval(1000);
        producer.start();
        return producer;
    }

    private void sendAll(Kind kind, DefaultMQProducer producer) {
        for (int n = 0; n < options.number("count"); n++) {
            while (!isSent(kind, producer, n)) {
                LockSupport.parkNanos(50_000_000);
            }
            LockSupport.parkNanos(1_000_000_000L / options.number("rate"));
        }
        if (sending.decrementAndGet() == 0) {
            events.emit("sent");
        }
    }

    private boolean isSent(Kind kind, DefaultMQProducer producer, int number) {
        Message message = new Message(topicOf(kind), "tag", "key-" + number, Body.of(number, 64));
        message.putUserProperty("parity", number % 2 == 0 ? "even" : "odd");
        message.putUserProperty("n", String.valueOf(number));
        try {
            kind.sending.send(producer, message, number);
            events.emit("acked", "kind", kind, "n", number);
            return true;
        } catch (Exception failed) {
            events.emit("rejected", "kind", kind, "n", number, "why", String.valueOf(failed).split("\n", 2)[0]);
            return false;
        }
    }
}
