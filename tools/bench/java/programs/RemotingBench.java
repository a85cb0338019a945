package batonmq.e2e;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/** {@link BenchRounds} with DefaultMQProducer and DefaultMQPushConsumer. The argument timeoutMs is optional. */
public final class RemotingBench {
    private static final int DEFAULT_TIMEOUT_MS = 3000;

    private RemotingBench() {
    }

    public static void main(String[] args) {
        Options options = new Options(args);
        int timeoutMs = options.number("timeoutMs", DEFAULT_TIMEOUT_MS);
        Program.run(() -> new BenchRounds(options).serve((namesrv, topic, listener) -> open(namesrv, topic, listener, timeoutMs)));
    }

    private static BenchRounds.Client open(String namesrv, String topic, Consumer<ByteBuffer> listener, int timeoutMs) throws Exception {
        // Clients with the same instance name would share their name servers.
        String instance = topic + "-" + namesrv.replaceAll("\\W", "-");
        DefaultMQProducer producer = new DefaultMQProducer(topic);
        producer.setNamesrvAddr(namesrv);
        producer.setInstanceName(instance);
        producer.setSendMsgTimeout(timeoutMs);
        producer.setMqClientApiTimeout(timeoutMs);
        producer.start();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(topic);
        if (listener != null) {
            consumer.setNamesrvAddr(namesrv);
            consumer.setInstanceName(instance);
            consumer.setMqClientApiTimeout(timeoutMs);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(topic, "*");
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                messages.forEach(message -> listener.accept(ByteBuffer.wrap(message.getBody())));
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            consumer.start();
        }
        return new BenchRounds.Client() {
            @Override
            public void send(byte[] body) throws Exception {
                SendStatus status = producer.send(new Message(topic, body)).getSendStatus();
                if (status != SendStatus.SEND_OK) {
                    throw new IllegalStateException(status.name());
                }
            }

            @Override
            public void close() {
                producer.shutdown();
                consumer.shutdown();
            }
        };
    }
}
