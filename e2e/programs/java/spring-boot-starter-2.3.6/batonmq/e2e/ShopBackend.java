package batonmq.e2e;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Reports each call as an "effect" event. It behaves like RecordingBackend in e2e/suites/examples, which describes the rules. */
final class ShopBackend {
    static final ShopBackend INSTANCE = new ShopBackend();

    final Events events = new Events();
    volatile boolean isPaymentServiceDown;
    private final Set<String> rows = ConcurrentHashMap.newKeySet();
    private final Semaphore slowOrderChecks = new Semaphore(0);

    void sendConfirmation(Shop.Order order) {
        record("confirmed " + order.id());
    }

    void showProgress(Shop.Shipment shipment) {
        record("shipped " + shipment.orderId() + " " + shipment.step());
    }

    boolean saveOrder(Shop.Order order) {
        if (order.id().equals("rejected")) return false;
        boolean isSlow = order.id().equals("slow");
        if (isSlow) slowOrderChecks.acquireUninterruptibly();
        rows.add("orders " + order.id());
        if (isSlow) new Semaphore(0).acquireUninterruptibly();
        return true;
    }

    boolean hasOrder(String id) {
        boolean exists = rows.contains("orders " + id);
        if (id.equals("slow")) slowOrderChecks.release();
        return exists;
    }

    void chargeCard(Shop.Order order) {
        boolean fails = isPaymentServiceDown;
        record((fails ? "failed to charge " : "charged ") + order.id());
        if (fails) throw new IllegalStateException("the payment service is down");
    }

    synchronized void inTransaction(Consumer<ShopBackend> work) {
        work.accept(this);
    }

    boolean insertIfAbsent(String table, String key) {
        boolean isNew = rows.add(table + " " + key);
        if (!isNew) record("skipped " + key);
        return isNew;
    }

    void addRevenue(int cents) {
        record("booked " + cents);
    }

    private void record(String text) {
        events.emit("effect", "text", text);
    }
}
