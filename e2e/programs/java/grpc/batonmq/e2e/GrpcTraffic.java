package batonmq.e2e;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/**
 * One producer and one consumer of the official 5.x client, without retries of their own, until standard input ends.
 *
 * <p>It sends numbers to one topic, each as another kind of message: normal, ordered, delayed by a second, and in a transaction. A call may take 30 s, ten
 * times the default, so that a slow machine is not taken for a failure; {@code ms} is its duration. Arguments: endpoint, group, topic. Events: ready;
 * sent {n, ms}; received {n}; failed {call, error}; done, when all that was sent is acknowledged.
 */
public final class GrpcTraffic {
    private static final long PAUSE_MS = 20;
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Events events = new Events();
    private final Set<Integer> open = ConcurrentHashMap.newKeySet();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final String topic;
    private final Producer producer;
    private final SimpleConsumer consumer;
    private volatile boolean isStopping;

    private GrpcTraffic(Options options) throws Exception {
        topic = options.text("topic");
        ClientConfiguration configuration = ClientConfiguration.newBuilder()
            .setEndpoints(options.text("endpoint"))
            .setRequestTimeout(Duration.ofSeconds(30))
            .build();
        producer = provider.newProducerBuilder()
            .setClientConfiguration(configuration)
            .setTopics(topic)
            .setMaxAttempts(1)
            .setTransactionChecker(message -> TransactionResolution.COMMIT)
            .build();
        consumer = provider.newSimpleConsumerBuilder()
            .setClientConfiguration(configuration)
            .setConsumerGroup(options.text("group"))
            .setAwaitDuration(Duration.ofSeconds(5))
            .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
            .build();
    }

    public static void main(String[] args) {
        Program.run(() -> new GrpcTraffic(new Options(args)).run());
    }

    private void run() throws Exception {
        events.emit("ready");
        Thread producing = new Thread(this::produce);
        Thread consuming = new Thread(this::consume);
        producing.start();
        consuming.start();
        Stop.await();
        isStopping = true;
        producing.join();
        consuming.join();
        events.emit("done");
        System.exit(0);
    }

    private void produce() {
        for (int n = 0; !isStopping; n++) {
            int number = n;
            long start = System.nanoTime();
            if (tried("send", () -> send(number)) != null) {
                open.add(n);
                if (acknowledged.contains(n)) {
                    open.remove(n);
                }
                events.emit("sent", "n", n, "ms", (System.nanoTime() - start) / 1_000_000);
            }
            tried("pause", () -> {
                Thread.sleep(PAUSE_MS);
                return true;
            });
        }
    }

    private boolean send(int n) throws Exception {
        MessageBuilder builder = provider.newMessageBuilder().setTopic(topic).setBody(String.valueOf(n).getBytes(StandardCharsets.UTF_8));
        if (n % 4 == 1) {
            builder.setMessageGroup("g");
        }
        if (n % 4 == 2) {
            builder.setDeliveryTimestamp(System.currentTimeMillis() + 1000);
        }
        Message message = builder.build();
        if (n % 4 != 3) {
            producer.send(message);
            return true;
        }
        Transaction transaction = producer.beginTransaction();
        producer.send(message, transaction);
        transaction.commit();
        return true;
    }

    private void consume() {
        while (!isStopping || !open.isEmpty()) {
            var messages = tried("receive", () -> consumer.receive(16, Duration.ofSeconds(20)));
            if (messages == null) {
                continue;
            }
            for (MessageView message : messages) {
                int n = Integer.parseInt(StandardCharsets.UTF_8.decode(message.getBody()).toString());
                events.emit("received", "n", n);
                if (tried("ack", () -> acknowledge(message)) != null) {
                    acknowledged.add(n);
                    open.remove(n);
                }
            }
        }
    }

    private boolean acknowledge(MessageView message) throws Exception {
        consumer.ack(message);
        return true;
    }

    /** The result of the call, or null after a failure. */
    private <T> T tried(String call, Callable<T> work) {
        try {
            return work.call();
        } catch (Exception error) {
            events.emit("failed", "call", call, "error", error.toString());
            return null;
        }
    }
}
