package batonmq.e2e;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/**
 * Sends every kind of message with the official 5.x client, and consumes them, until its standard input ends.
 *
 * <p>Topics: orders (normal), steps (FIFO), later (delayed), payments (transactions), each with {@code suffix}. Events: ready, when the group has a start offset in
 * each topic; received {body, attempt}; asked {body}, for the outcome of a transaction; sent, when all are. With {@code slowMs},
 * the handler of the delayed message runs for that long, and then emits handled.
 */
public final class GrpcClient {
    private static final String[] TOPICS = {"orders", "steps", "later", "payments"};
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Events events = new Events();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private String suffix;
    private Producer producer;

    private GrpcClient() {
    }

    public static void main(String[] args) {
        Program.run(() -> new GrpcClient().run(new Options(args)));
    }

    private void handleSlowly(int slowMs) {
        try {
            Thread.sleep(slowMs);
            events.emit("handled");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void run(Options options) throws Exception {
        suffix = options.text("suffix");
        int slowMs = options.number("slowMs", 0);
        ClientConfiguration configuration = ClientConfiguration.newBuilder()
            .setEndpoints(options.text("endpoint"))
            .setRequestTimeout(Duration.ofSeconds(10))
            .build();
        Map<String, FilterExpression> subscriptions = new java.util.HashMap<>();
        for (String topic : TOPICS) {
            subscriptions.put(topic + suffix, FilterExpression.SUB_ALL);
        }
        PushConsumer consumer = provider.newPushConsumerBuilder()
            .setClientConfiguration(configuration)
            .setConsumerGroup(options.text("group"))
            .setSubscriptionExpressions(subscriptions)
            .setMessageListener(message -> {
                String body = textOf(message.getBody());
                events.emit("received", "body", body, "attempt", message.getDeliveryAttempt());
                boolean rejected = body.equals("rejected once") && message.getDeliveryAttempt() == 1;
                seen.add(body);
                if (body.equals("in 2 s") && slowMs > 0) {
                    handleSlowly(slowMs);
                }
                return rejected ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
            })
            .build();
        producer = provider.newProducerBuilder()
            .setClientConfiguration(configuration)
            .setTopics(subscriptions.keySet().toArray(new String[0]))
            .setTransactionChecker(message -> {
                events.emit("asked", "body", textOf(message.getBody()));
                return textOf(message.getBody()).equals("forgotten") ? TransactionResolution.COMMIT : TransactionResolution.UNKNOWN;
            })
            .build();
        while (!seen.containsAll(Set.of("begin orders", "begin steps", "begin later", "begin payments"))) {
            producer.send(message("orders", "begin orders").build());
            producer.send(message("steps", "begin steps").setMessageGroup("first").build());
            producer.send(message("later", "begin later").setDeliveryTimestamp(System.currentTimeMillis()).build());
            transaction("begin payments").commit();
            Thread.sleep(500);
        }
        events.emit("ready");
        producer.send(message("orders", "rejected once").build());
        for (int n = 0; n < 5; n++) {
            producer.send(message("steps", "step " + n).setMessageGroup("g").build());
        }
        producer.send(message("later", "in 2 s").setDeliveryTimestamp(System.currentTimeMillis() + 2000).build());
        transaction("paid").commit();
        transaction("rolled back").rollback();
        transaction("forgotten");
        events.emit("sent");
        Stop.await();
        producer.close();
        consumer.close();
    }

    private MessageBuilder message(String topic, String body) {
        return provider.newMessageBuilder().setTopic(topic + suffix).setBody(body.getBytes(StandardCharsets.UTF_8));
    }

    private Transaction transaction(String body) throws Exception {
        Transaction transaction = producer.beginTransaction();
        Message message = message("payments", body).build();
        producer.send(message, transaction);
        return transaction;
    }

    private static String textOf(ByteBuffer body) {
        return StandardCharsets.UTF_8.decode(body).toString();
    }
}
