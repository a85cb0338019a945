package batonmq.e2e;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/** {@link Streams} with the official 5.x client on its default settings. Arguments: address, prefix, [kinds, accessKey, secretKey]. */
public final class GrpcStreams {
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Streams streams = new Streams();
    private final ClientConfiguration configuration;
    private final String prefix;
    private final List<String> kinds;

    private GrpcStreams(Options options) {
        ClientConfigurationBuilder builder = ClientConfiguration.newBuilder().setEndpoints(options.text("address"));
        if (!options.text("accessKey", "").isEmpty()) {
            builder.setCredentialProvider(new StaticSessionCredentialsProvider(options.text("accessKey"), options.text("secretKey")));
        }
        configuration = builder.build();
        prefix = options.text("prefix");
        kinds = Streams.kinds(options);
    }

    public static void main(String[] args) {
        Program.run(() -> new GrpcStreams(new Options(args)).run());
    }

    private void run() throws Exception {
        for (String kind : kinds) {
            for (int instance = 0; instance < Streams.INSTANCES; instance++) {
                consume(prefix + "-" + kind);
            }
        }
        String[] topics = kinds.stream().map(kind -> prefix + "-" + kind).toArray(String[]::new);
        for (int instance = 0; instance < Streams.INSTANCES; instance++) {
            Producer producer = Streams.starting(provider.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(topics)
                .setTransactionChecker(this::check)
                ::build);
            for (String kind : kinds) {
                streams.addSender(kind, instance, (key, body) -> send(producer, kind, key, body));
            }
        }
        streams.run();
    }

    private void consume(String topic) throws Exception {
        Streams.starting(provider.newPushConsumerBuilder()
            .setClientConfiguration(configuration)
            .setConsumerGroup(topic)
            .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
            .setMessageListener(message -> {
                streams.received(bodyOf(message));
                return ConsumeResult.SUCCESS;
            })
            ::build);
    }

    private void send(Producer producer, String kind, int key, String body) throws Exception {
        MessageBuilder builder = provider.newMessageBuilder().setTopic(prefix + "-" + kind).setBody(body.getBytes(StandardCharsets.UTF_8));
        if (kind.equals("ordered")) {
            builder.setMessageGroup("key-" + key);
        }
        if (!kind.equals("transactional")) {
            producer.send(builder.build());
            return;
        }
        Transaction transaction = producer.beginTransaction();
        producer.send(builder.build(), transaction);
        if (streams.decide(body)) {
            transaction.commit();
        } else {
            transaction.rollback();
        }
    }

    private TransactionResolution check(MessageView message) {
        Boolean isCommitted = streams.check(bodyOf(message));
        if (isCommitted == null) {
            return TransactionResolution.UNKNOWN;
        }
        return isCommitted ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK;
    }

    private static byte[] bodyOf(MessageView message) {
        return StandardCharsets.UTF_8.decode(message.getBody()).toString().getBytes(StandardCharsets.UTF_8);
    }
}
