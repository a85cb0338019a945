package batonmq.e2e;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

/** {@link BenchRounds} with a lite push consumer of the official 5.x client. Messages go to {@code liteTopics} lite topics in turn. */
public final class GrpcLiteBench implements BenchRounds.Library {
    private static final ClientServiceProvider PROVIDER = ClientServiceProvider.loadService();

    private final int liteTopics;

    private GrpcLiteBench(int liteTopics) {
        this.liteTopics = liteTopics;
    }

    public static void main(String[] args) {
        Program.run(() -> {
            Options options = new Options(args);
            new BenchRounds(options).serve(new GrpcLiteBench(options.number("liteTopics")));
        });
    }

    private String nameOf(long number) {
        return "session-" + number % liteTopics;
    }

    @Override
    public BenchRounds.Client open(String endpoint, String parent, Consumer<ByteBuffer> listener) throws Exception {
        ClientConfiguration configuration = GrpcBench.configuration(endpoint);
        Producer producer = PROVIDER.newProducerBuilder().setClientConfiguration(configuration).setTopics(parent).build();
        LitePushConsumer consumer = PROVIDER.newLitePushConsumerBuilder()
            .setClientConfiguration(configuration)
            .setConsumerGroup(parent)
            .bindTopic(parent)
            .setMessageListener(message -> {
                listener.accept(message.getBody());
                return ConsumeResult.SUCCESS;
            })
            .build();
        for (int i = 0; i < liteTopics; i++) {
            consumer.subscribeLite(nameOf(i));
        }

        AtomicLong sent = new AtomicLong();
        return new BenchRounds.Client() {
            @Override
            public void send(byte[] body) throws Exception {
                String liteTopic = nameOf(sent.getAndIncrement());
                producer.send(PROVIDER.newMessageBuilder().setTopic(parent).setLiteTopic(liteTopic).setBody(body).build());
            }

            @Override
            public void close() throws Exception {
                producer.close();
                consumer.close();
            }
        };
    }
}
