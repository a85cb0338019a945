package batonmq.e2e;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * An application with RocketMQ 4's client and an ACL 1.0 account, which keeps running during an upgrade. The group
 * {@code billing} consumes {@code Orders}, and {@code fragile} turns all of {@code Broken} into dead letters.
 *
 * <p>Each line of input is a command: {@code send topic body [delayLevel]}, {@code open topic body} for a transaction,
 * or {@code release}. Until then, transactions stay open, and bodies that begin with {@code retry} fail.
 */
public final class LegacyShop implements TransactionListener {
    private final Events events = new Events();
    private final Options options;
    private final RPCHook signer;
    private volatile boolean isReleased;

    private LegacyShop(Options options) {
        this.options = options;
        signer = new AclClientRPCHook(new SessionCredentials(options.text("accessKey"), options.text("secretKey")));
    }

    public static void main(String[] args) {
        Program.run(() -> new LegacyShop(new Options(args)).run());
    }

    private void run() throws Exception {
        TransactionMQProducer producer = new TransactionMQProducer("shop", signer);
        producer.setNamesrvAddr(options.text("namesrv"));
        producer.setPollNameServerInterval(1000);
        producer.setHeartbeatBrokerInterval(2000);
        producer.setTransactionListener(this);
        producer.start();
        consume("billing", "Orders", 1000);
        consume("fragile", "Broken", 0);

        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("release")) {
                isReleased = true;
                continue;
            }
            while (!trySend(producer, words)) {
                Thread.sleep(500);
            }
            events.emit("sent", "body", words[2]);
        }
    }

    private boolean trySend(TransactionMQProducer producer, String[] words) {
        Message message = new Message(words[1], words[2].getBytes(StandardCharsets.UTF_8));
        if (words.length > 3) {
            message.setDelayTimeLevel(Integer.parseInt(words[3]));
        }
        try {
            boolean isTransaction = words[0].equals("open");
            SendStatus status = isTransaction
                ? producer.sendMessageInTransaction(message, null).getSendStatus()
                : producer.send(message).getSendStatus();
            return status == SendStatus.SEND_OK;
        } catch (Exception failed) {
            events.emit("rejected", "body", words[2], "error", failed);
            return false;
        }
    }

    private void consume(String group, String topic, int maxRetries) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, signer, new AllocateMessageQueueAveragely());
        consumer.setNamesrvAddr(options.text("namesrv"));
        consumer.setPollNameServerInterval(1000);
        consumer.setHeartbeatBrokerInterval(2000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMaxReconsumeTimes(maxRetries);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            String body = new String(messages.get(0).getBody(), StandardCharsets.UTF_8);
            boolean fails = !isReleased && (maxRetries == 0 || body.startsWith("retry"));
            events.emit(fails ? "failed" : "consumed", "body", body);
            context.setDelayLevelWhenNextConsume(2);
            // If the broker is down, the client sends the retry itself, and its delay grows with this count up to 2 h.
            messages.get(0).setReconsumeTimes(0);
            return fails ? ConsumeConcurrentlyStatus.RECONSUME_LATER : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
        return LocalTransactionState.UNKNOW;
    }

    /** Like RocketMQ's own benchmark, this relies on the number of the check. */
    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        int number = Integer.parseInt(message.getProperty("TRANSACTION_CHECK_TIMES"));
        events.emit("checked", "body", new String(message.getBody(), StandardCharsets.UTF_8), "number", number);
        return isReleased ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.UNKNOW;
    }
}
