package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import dev.reknit.cluster.Basket;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** One object per user. */
@Replicated
@Checkpointed
public class Cart implements Basket {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Stands for a constant that differs between versions of the application. */
    public static volatile int percent = 119;

    @Key
    private final String user;

    private final Map<String, String> texts = new TreeMap<>();
    private final List<Long> amounts = new ArrayList<>();

    public Cart(String user) {
        this.user = user;
    }

    @Override
    @Journaled
    public long add(long net) {
        amounts.add(net * percent / 100);
        return total();
    }

    @Override
    public long total() {
        return amounts.stream().mapToLong(Long::longValue).sum();
    }

    @Override
    @Journaled
    public void write(String text) {
        texts.put("text", text);
    }

    @Override
    public String text() {
        return texts.getOrDefault("text", "");
    }

    @Override
    @Journaled
    public String issueTokens() {
        Supplier<SecureRandom> source = SecureRandom::new;
        byte[] bytes = new byte[40];
        RANDOM.nextBytes(bytes);
        write(new SecureRandom().nextLong() + " " + new BigInteger(130, RANDOM) + " "
                + source.get().longs(3).sum() + " " + HexFormat.of().formatHex(bytes) + " " + Ids.next());
        return text();
    }

    @Override
    @Journaled
    public long stamp() {
        return System.currentTimeMillis();
    }

    @Override
    public void browse(Runnable consumer) {
        consumer.run();
    }

    /** Needs more than its key, so that no stand-in can be constructed. */
    @Replicated
    @Checkpointed
    public static class Wired extends Cart {
        public Wired(String user) {
            this(user, () -> {});
        }

        public Wired(String user, Runnable service) {
            super(user);
            service.run();
        }
    }

    /** Starts with a value that differs for each object. */
    @Replicated
    @Checkpointed(recoverFinals = true)
    public static class Guest extends Cart {
        private final String token;

        public Guest(String user) {
            this(user, UUID.randomUUID().toString());
        }

        public Guest(String user, String token) {
            super(user);
            this.token = token;
        }

        @Override
        public String text() {
            return token;
        }
    }

    /** Takes final values from a static counter, which each member has of its own. */
    @Replicated
    @Checkpointed(recoverFinals = true)
    public static class Numbered extends Cart {
        public static final AtomicInteger NUMBERS = new AtomicInteger();

        private final int number = NUMBERS.incrementAndGet();
        private final List<String> codes = List.of("C-" + number);

        public Numbered(String user) {
            super(user);
        }

        @Override
        @Journaled
        public long add(long net) {
            return super.add(net * number);
        }

        @Override
        public String text() {
            return number + " " + codes;
        }
    }
}
