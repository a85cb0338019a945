package batonmq.e2e;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;

/** {@link Streams} with the remoting client on its default timeouts, retries and intervals. Arguments: address, prefix, [kinds, accessKey, secretKey]. */
public final class RemotingStreams implements TransactionListener {
    private final Streams streams = new Streams();
    private final String address;
    private final String prefix;
    private final List<String> kinds;
    private final RPCHook signature;

    private RemotingStreams(Options options) {
        address = options.text("address");
        prefix = options.text("prefix");
        kinds = Streams.kinds(options);
        signature = Signature.of(options);
    }

    public static void main(String[] args) {
        Program.run(() -> new RemotingStreams(new Options(args)).run());
    }

    private void run() throws Exception {
        for (int instance = 0; instance < Streams.INSTANCES; instance++) {
            TransactionMQProducer producer = new TransactionMQProducer(prefix, signature);
            producer.setNamesrvAddr(address);
            producer.setInstanceName("instance-" + instance);
            producer.setTransactionListener(this);
            producer.start();
            for (String kind : kinds) {
                List<MessageQueue> queues = Streams.starting(() -> producer.fetchPublishMessageQueues(prefix + "-" + kind));
                consume(kind, instance);
                streams.addSender(kind, instance, (key, body) -> {
                    Message message = new Message(prefix + "-" + kind, body.getBytes(StandardCharsets.UTF_8));
                    SendResult result = kind.equals("ordinary") ? producer.send(message)
                        : kind.equals("ordered") ? producer.send(message, queues.get(key % queues.size()))
                        : producer.sendMessageInTransaction(message, body);
                    if (result.getSendStatus() != SendStatus.SEND_OK) {
                        throw new IllegalStateException(result.getSendStatus().name());
                    }
                });
            }
        }
        streams.run();
    }

    private void consume(String kind, int instance) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(prefix + "-" + kind, signature, new AllocateMessageQueueAveragely());
        consumer.setNamesrvAddr(address);
        consumer.setInstanceName("instance-" + instance);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(prefix + "-" + kind, "*");
        if (kind.equals("ordered")) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                messages.forEach(message -> streams.received(message.getBody()));
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                messages.forEach(message -> streams.received(message.getBody()));
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        consumer.start();
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object body) {
        return stateOf(streams.decide((String) body));
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return stateOf(streams.check(message.getBody()));
    }

    private static LocalTransactionState stateOf(Boolean isCommitted) {
        if (isCommitted == null) {
            return LocalTransactionState.UNKNOW;
        }
        return isCommitted ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
    }
}
