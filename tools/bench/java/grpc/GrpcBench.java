package batonmq.e2e;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

/** {@link BenchRounds} with the producer and the push consumer of the official 5.x client, over TLS. */
public final class GrpcBench {
    private static final ClientServiceProvider PROVIDER = ClientServiceProvider.loadService();

    private GrpcBench() {
    }

    public static void main(String[] args) {
        Program.run(() -> new BenchRounds(new Options(args)).serve(GrpcBench::open));
    }

    private static BenchRounds.Client open(String endpoint, String topic, Consumer<ByteBuffer> listener) throws Exception {
        ClientConfiguration configuration = ClientConfiguration.newBuilder()
            .setEndpoints(endpoint)
            .setRequestTimeout(Duration.ofSeconds(30))
            .build();
        Producer producer = PROVIDER.newProducerBuilder().setClientConfiguration(configuration).setTopics(topic).build();
        PushConsumer consumer = listener == null ? null : PROVIDER.newPushConsumerBuilder()
            .setClientConfiguration(configuration)
            .setConsumerGroup(topic)
            .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
            .setMessageListener(message -> {
                listener.accept(message.getBody());
                return ConsumeResult.SUCCESS;
            })
            .build();
        return new BenchRounds.Client() {
            @Override
            public void send(byte[] body) throws Exception {
                producer.send(PROVIDER.newMessageBuilder().setTopic(topic).setBody(body).build());
            }

            @Override
            public void close() throws Exception {
                producer.close();
                if (consumer != null) {
                    consumer.close();
                }
            }
        };
    }
}
