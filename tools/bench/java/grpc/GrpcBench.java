package batonmq.e2e;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

    static ClientConfiguration configuration(String endpoint) {
        return ClientConfiguration.newBuilder().setEndpoints(endpoint).setRequestTimeout(Duration.ofSeconds(30)).build();
    }

    /** @param address endpoints, separated by commas; each gets a producer with its own connection */
    private static BenchRounds.Client open(String address, String topic, Consumer<ByteBuffer> listener) throws Exception {
        String[] endpoints = address.split(",");
        List<Producer> producers = new ArrayList<>();
        for (String endpoint : endpoints) {
            producers.add(PROVIDER.newProducerBuilder().setClientConfiguration(configuration(endpoint)).setTopics(topic).build());
        }
        PushConsumer consumer = listener == null ? null : PROVIDER.newPushConsumerBuilder()
            .setClientConfiguration(configuration(endpoints[0]))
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
                Producer producer = producers.get((int) (Thread.currentThread().getId() % producers.size()));
                producer.send(PROVIDER.newMessageBuilder().setTopic(topic).setBody(body).build());
            }

            @Override
            public void close() throws Exception {
                for (Producer producer : producers) {
                    producer.close();
                }
                if (consumer != null) {
                    consumer.close();
                }
            }
        };
    }
}
