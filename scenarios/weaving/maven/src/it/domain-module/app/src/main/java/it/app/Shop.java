package it.app;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import it.domain.Order;
import java.util.Map;
import java.util.TreeMap;

@Checkpointed
public class Shop {
    private final Map<Integer, Order> orders = new TreeMap<>();

    @Journaled
    int pay(int id) {
        return orders.computeIfAbsent(id, any -> new Order()).pay();
    }

    public static void main(String[] arguments) {
        System.out.println("payments " + new Shop().pay(1) + ", woven " + (Order.class.getInterfaces().length > 0));
        Runtime.getRuntime().halt(0);
    }
}
