package com.acme;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Strategy;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.store.ClusterMXBean;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.store.StoreException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.management.JMException;
import javax.management.ObjectName;

/** An application that fails on purpose. Each line of its input is a number of customers to serve, or an action. */
public class Shop {
    public static final String MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>&amp;'";
    public static final String SECRET = "s3cr3t";

    private final Random random = new Random(1);
    private final List<Stock> warehouses =
            List.of(new Warehouse("north"), new Warehouse("south"), new Warehouse("west"));

    @Redundant(
            from = "warehouses",
            strategy = Strategy.ROUND_ROBIN,
            ejectionTime = 3_600_000,
            maxEjectionTime = 3_600_000)
    @Idempotent
    private Stock stock;

    interface Stock {
        void reserve() throws IOException;
    }

    record Warehouse(String name) implements Stock {
        @Override
        public void reserve() throws IOException {
            if (name.equals("south")) {
                throw new IOException("connection refused");
            }
        }

        @Override
        public String toString() {
            return "warehouse-" + name;
        }
    }

    @Retry(jitter = 0)
    @Bulkhead(8)
    @RateLimit(100_000)
    void quote() throws IOException {
        if (random.nextInt(5) == 0) {
            throw new IOException("503 from https://shop:" + SECRET + "@prices.invalid");
        }
    }

    @Fallback(fallbackMethod = "invoice")
    @CircuitBreaker(requestVolumeThreshold = 4, delay = 3_600_000)
    void charge() throws IOException {
        throw new IOException(MARKUP);
    }

    void invoice() {}

    private void serve(int customers) throws IOException {
        for (int i = 0; i < customers; i++) {
            stock.reserve();
            quote();
            if (random.nextInt(3) == 0) {
                charge();
            }
        }
    }

    /** Fills a store with 63 carts. */
    public static List<Cart> fill() {
        List<Cart> carts = new ArrayList<>(List.of(new Cart("ann"), new Cart(MARKUP), new Cart("wholesale")));
        Cart ann = carts.get(0);
        ann.add("tea", 450);
        ann.add("rice", 200);
        ann.signIn(SECRET + 1);
        ann.signIn(SECRET + 2);
        ann.add("honey", 725);
        ann.removeFirst();
        carts.get(1).note(MARKUP);
        for (int i = 0; i < 110; i++) {
            carts.get(2).add("crate " + i, 1);
        }
        for (int i = 10; i < 70; i++) {
            Cart guest = new Cart("guest-" + i);
            guest.add("tea", i);
            carts.add(guest);
        }
        return carts;
    }

    /** A real cluster is started under -Pslow only. */
    private static void pretendToJoinACluster() throws JMException {
        List<MemberStatus> members = List.of(
                new MemberStatus("a", "a:1", MemberStatus.Role.LEADER, 3, 80, 0, ""),
                new MemberStatus("b", "b:1", MemberStatus.Role.FOLLOWER, 3, 75, 5, ""),
                new MemberStatus("c", "c:1", MemberStatus.Role.UNREACHABLE, -1, -1, -1, MARKUP));
        Object bean = Proxy.newProxyInstance(
                Shop.class.getClassLoader(),
                new Class<?>[] {ClusterMXBean.class},
                (proxy, method, arguments) -> members);
        ManagementFactory.getPlatformMBeanServer()
                .registerMBean(bean, new ObjectName("dev.reknit:type=Cluster,name=default"));
    }

    public static void main(String[] arguments) throws IOException, JMException {
        List<Cart> carts = fill();
        Shop shop = new Shop();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                Object reply = "done";
                switch (line) {
                    case "backup" -> Backups.now();
                    case "buy" -> carts.get(3).add("salt", 5);
                    case "order" -> Checkout.fill(MARKUP);
                    case "join" -> pretendToJoinACluster();
                    case "counting" ->
                        reply = dev.reknit.runtime.Reknit.metrics().countsSuccesses();
                    default -> shop.serve(Integer.parseInt(line));
                }
                System.out.println(reply);
            } catch (StoreException failure) {
                System.out.println("failed");
            }
        }
    }
}
