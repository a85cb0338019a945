package batonmq.e2e;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/** Each {@link ClientRound} reads a backlog with a new push consumer. The modes are push, batch, broadcast and pop. */
public final class BenchConsumer {
    private static final int BATCH_SIZE = 32;

    private BenchConsumer() {
    }

    public static void main(String[] args) {
        Program.run(() -> ClientRound.serve(BenchConsumer::start));
    }

    private static Runnable start(Options command, ClientRound round) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(command.text("group"));
        consumer.setNamesrvAddr(command.text("namesrv"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(command.text("topic"), "*");
        if (command.text("mode").equals("batch")) {
            consumer.setConsumeMessageBatchMaxSize(BATCH_SIZE);
        } else if (command.text("mode").equals("broadcast")) {
            Receiving.set(consumer, "setMessageModel", "BROADCASTING");
        } else if (command.text("mode").equals("pop")) {
            Receiving.set(consumer, "setClientRebalance", false);
        }

        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> consume(message, round));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer::shutdown;
    }

    private static void consume(MessageExt message, ClientRound round) {
        if (message.getBody().length == round.bodyBytes && "paid".equals(message.getTags()) && "north".equals(message.getProperty("region"))) {
            round.countOne();
        } else {
            round.fail("a message differs from those that were sent");
        }
    }
}
