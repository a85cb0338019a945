package batonmq.e2e;

import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.spring.annotation.ConsumeMode;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.apache.rocketmq.spring.support.RocketMQHeaders;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Component;

/**
 * The Java examples of docs/applications/send-and-consume.md. ShopDriver runs them, and tools/docs/guides.test.mjs checks that the page
 * quotes them exactly.
 */
@Configuration
@EnableAutoConfiguration
public class Shop {
    public record Order(String id, int cents) {
    }

    public record Shipment(String orderId, int step) {
    }

    /** Stands for the application's database and the services that it calls. */
    private static final ShopBackend backend = ShopBackend.INSTANCE;

    @Autowired
    RocketMQTemplate template;

    void place(Order order) {
        requireOk(template.syncSend("orders", messageOf(order)));
    }

    static Message<Order> messageOf(Order order) {
        return MessageBuilder.withPayload(order)
            .setHeader(RocketMQHeaders.KEYS, order.id())
            .build();
    }

    static void requireOk(SendResult result) {
        SendStatus status = result.getSendStatus();
        if (status != SendStatus.SEND_OK) {
            throw new IllegalStateException("send failed: " + status);
        }
    }

    @Component
    @RocketMQMessageListener(consumerGroup = "mailer", topic = "orders")
    static class Mailer implements RocketMQListener<Order> {
        public void onMessage(Order order) {
            backend.sendConfirmation(order);
        }
    }

    void ship(Shipment shipment) throws InterruptedException {
        // Java's producer does not retry an ordered send.
        for (int attempt = 1; ; attempt++) {
            try {
                requireOk(template.syncSendOrderly(
                    "shipments", shipment, shipment.orderId()));
                return;
            } catch (RuntimeException failure) {
                if (attempt == 40) throw failure;
                Thread.sleep(1000);
            }
        }
    }

    @Component
    @RocketMQMessageListener(
        consumerGroup = "tracker",
        topic = "shipments",
        consumeMode = ConsumeMode.ORDERLY)
    static class Tracker implements RocketMQListener<Shipment> {
        public void onMessage(Shipment shipment) {
            backend.showProgress(shipment);
        }
    }

    void remind(Order order, long delayMs) {
        requireOk(template.syncSendDelayTimeMills(
            "reminders", messageOf(order), delayMs));
    }

    void checkOut(Order order) {
        requireOk(template.sendMessageInTransaction(
            "checkouts", messageOf(order), order));
    }

    @RocketMQTransactionListener
    static class Checkouts implements RocketMQLocalTransactionListener {
        public RocketMQLocalTransactionState executeLocalTransaction(
                Message message, Object order) {
            return backend.saveOrder((Order) order)
                ? RocketMQLocalTransactionState.COMMIT
                : RocketMQLocalTransactionState.ROLLBACK;
        }

        public RocketMQLocalTransactionState checkLocalTransaction(
                Message message) {
            var headers = message.getHeaders();
            if (backend.hasOrder(headers.get("rocketmq_KEYS", String.class))) {
                return RocketMQLocalTransactionState.COMMIT;
            }
            // The database transaction may still be running.
            long sentMs = headers.get("rocketmq_BORN_TIMESTAMP", Long.class);
            return System.currentTimeMillis() - sentMs < 60_000
                ? RocketMQLocalTransactionState.UNKNOWN
                : RocketMQLocalTransactionState.ROLLBACK;
        }
    }

    @Component
    @RocketMQMessageListener(
        consumerGroup = "payments",
        topic = "orders",
        maxReconsumeTimes = 3)
    static class Payments implements RocketMQListener<Order> {
        public void onMessage(Order order) {
            backend.chargeCard(order);
        }
    }

    @Component
    @RocketMQMessageListener(consumerGroup = "accounting", topic = "orders")
    static class Accounting implements RocketMQListener<Order> {
        public void onMessage(Order order) {
            backend.inTransaction(transaction -> {
                if (transaction.insertIfAbsent("booked_orders", order.id())) {
                    transaction.addRevenue(order.cents());
                }
            });
        }
    }
}
