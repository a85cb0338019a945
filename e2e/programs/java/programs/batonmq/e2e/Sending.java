package batonmq.e2e;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** The client's send methods. Each call sends one number, or throws when it is not acknowledged. */
interface Sending {
    long RESPONSE_TIMEOUT_MS = 5000;

    void send(DefaultMQProducer producer, Message message, int number) throws Exception;

    static void acknowledged(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException(result.getSendStatus().name());
        }
    }

    static void plain(DefaultMQProducer producer, Message message, int number) throws Exception {
        acknowledged(producer.send(message));
    }

    static void async(DefaultMQProducer producer, Message message, int number) throws Exception {
        CompletableFuture<SendResult> result = new CompletableFuture<>();
        producer.send(message, new SendCallback() {
            @Override
            public void onSuccess(SendResult sent) {
                result.complete(sent);
            }

            @Override
            public void onException(Throwable failed) {
                result.completeExceptionally(failed);
            }
        });
        acknowledged(result.get(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS));
    }

    /** Batches the numbered message with two unnumbered ones. */
    static void batch(DefaultMQProducer producer, Message message, int number) throws Exception {
        List<Message> messages = new ArrayList<>();
        messages.add(message);
        for (int i = 0; i < 2; i++) {
            messages.add(new Message(message.getTopic(), "beside".getBytes()));
        }
        acknowledged(producer.send(messages));
    }

    static void ordered(DefaultMQProducer producer, Message message, int number) throws Exception {
        acknowledged(producer.send(message, (queues, topic, key) -> queues.get((Integer) key % queues.size()), number));
    }

    static void delayed(DefaultMQProducer producer, Message message, int number) throws Exception {
        message.setDelayTimeLevel(1);
        acknowledged(producer.send(message));
    }

    static void transactional(DefaultMQProducer producer, Message message, int number) throws Exception {
        acknowledged(((TransactionMQProducer) producer).sendMessageInTransaction(message, number));
    }

    /** A request succeeds if the reply has the same number. */
    static void request(DefaultMQProducer producer, Message message, int number) throws Exception {
        Message reply = producer.request(message, RESPONSE_TIMEOUT_MS);
        if (Body.numberOf(reply.getBody()) != number) {
            throw new IllegalStateException("the reply does not match the request");
        }
    }

    /** Commits every transaction, immediately or when checked. */
    TransactionListener COMMITS = new TransactionListener() {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object number) {
            return (Integer) number % 2 == 0 ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.UNKNOW;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    };
}
