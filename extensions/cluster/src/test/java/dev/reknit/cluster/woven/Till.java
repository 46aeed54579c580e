package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import dev.reknit.cluster.Charges;
import java.util.List;

/** Charges an {@link Order} by methods that differ only in their signatures. */
@Replicated
@Checkpointed
public class Till {
    @Key
    private final String name;

    private int total;

    record Receipt(int total) {}

    Till(String name) {
        this.name = name;
    }

    @Journaled
    void toVoid(Order order) {
        total += order.due();
    }

    @Journaled
    int toInt(Order order) {
        return total += order.due();
    }

    @Journaled
    String toText(Order order) {
        total += order.due();
        return "paid";
    }

    @Journaled
    Receipt toRecord(Order order) {
        return new Receipt(total += order.due());
    }

    @Journaled
    void nested(List<Order> orders) {
        total += orders.get(0).due();
    }

    int total(Runnable meanwhile) {
        meanwhile.run();
        return total;
    }

    /** Calls a till from outside. */
    public static final class Client implements Charges {
        private final Till till;

        public Client(String name) {
            till = new Till(name);
        }

        @Override
        public void charge(Signature signature, int cents, int coupon) {
            Order order = Order.of(cents, coupon);
            switch (signature) {
                case VOID -> till.toVoid(order);
                case INT -> till.toInt(order);
                case STRING -> till.toText(order);
                case RECORD -> till.toRecord(order);
                case NESTED -> till.nested(List.of(order));
            }
        }

        @Override
        public int total(Runnable meanwhile) {
            return till.total(meanwhile);
        }
    }
}
