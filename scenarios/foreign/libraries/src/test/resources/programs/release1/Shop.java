package com.acme;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.joda.money.CurrencyUnit;
import org.joda.money.Money;

@Checkpointed(recoverFinals = true)
public class Shop extends Base {
    private final UUID reference = UUID.randomUUID();
    private final Instant created = Instant.now();
    private final long nanos = System.nanoTime();
    private final String label = "shop-" + reference;
    private final Id id = Id.next();
    private final Header header = new Header(new Random().nextLong());
    private final String code = code();
    private final int seed;
    @Ephemeral private final int fee;
    @Ephemeral private final Money limit;
    private final List<Book> books = new ArrayList<>();

    private Coupon coupon;
    private Coupon[] spare;
    private final Set<Coupon> sorted = new TreeSet<>();
    private final Map<Code, Integer> uses = new HashMap<>();
    private final Map<Tier, Coupon> byTier = new EnumMap<>(Tier.class);
    private Set<Tier> tiers = EnumSet.noneOf(Tier.class);
    private Wrapper wrapper;
    private final Multimap<String, Coupon> byOwner = ArrayListMultimap.create();
    private final Set<String> byLength = new TreeSet<>(Comparator.comparingInt(String::length));

    Shop(int fee) {
        this(fee, UUID.randomUUID());
    }

    private Shop(int fee, UUID given) {
        int drawn = ThreadLocalRandom.current().nextInt();
        new ArrayList<Instant>().add(Instant.now());
        this.fee = fee;
        this.limit = Money.ofMajor(CurrencyUnit.EUR, fee);
        this.seed = drawn ^ given.hashCode();
    }

    private static String code() {
        byte[] bytes = new byte[8];
        new Random().nextBytes(bytes);
        StringBuilder code = new StringBuilder();
        for (byte each : bytes) {
            code.append(each);
        }
        return code.toString();
    }

    private String ids() {
        return List.of(reference, created, nanos, label, id, header.number, seed, code).toString();
    }

    private String fee() {
        return "fee " + (fee == limit.getAmountMajorInt() ? fee : limit);
    }

    record Id(UUID value) {
        static Id next() {
            return new Id(UUID.randomUUID());
        }
    }

    static class Header {
        private final long number;
        private int revision;

        Header(long number) {
            this.number = number;
        }
    }

    @Journaled
    void create() {
        books.add(new Book("book", new Coupon("K")));
        coupon = new Coupon("A");
        spare = new Coupon[] {new Coupon("B")};
        sorted.addAll(List.of(new Coupon("D"), new Coupon("C")));
        uses.putAll(Map.of(new Code("E"), 1, new Code("X"), 2));
        byTier.put(Tier.GOLD, new Coupon("F"));
        tiers.add(Tier.GOLD);
        wrapper = new Wrapper(new Coupon("H"));
        byOwner.put("ann", new Coupon("I"));
        inherited = new Coupon("J");
        byLength.add("L");
        note = "M";
    }

    @Journaled
    void redeem() {
        uses.remove(new Code("X"));
        uses.put(new Code("G"), 3);
    }

    @Journaled
    void sell() {
        books.add(new Book("ink", null));
    }

    public static void main(String[] arguments) {
        Shop shop = new Shop(1);
        boolean creates = arguments[0].equals("create");
        if (creates) {
            shop.create();
            shop.redeem();
        } else {
            shop.sell();
        }
        System.out.println(shop.ids());
        System.out.println(Stream.of(shop.coupon, List.of(shop.spare), shop.sorted, new TreeMap<>(shop.uses),
                        shop.byTier, shop.tiers, shop.wrapper.offer(), shop.byOwner.get("ann"), shop.inherited,
                        shop.books.get(0).coupon, shop.byLength, shop.note)
                .map(String::valueOf)
                .collect(Collectors.joining(" ")));
        if (creates) {
            Runtime.getRuntime().halt(0);
        }
        System.out.println(shop.fee());
        System.out.println(shop.books.stream().map(each -> each.title).toList());
    }
}

class Base {
    Coupon inherited;
    String note;
    State state = State.OPEN;
}

class Book {
    final String title;
    final Coupon coupon;

    Book(String title, Coupon coupon) {
        this.title = title;
        this.coupon = coupon;
    }
}

interface Offer {}

record Wrapper(Offer offer) {}

class Coupon implements Offer, Comparable<Coupon> {
    private String code;

    Coupon(String code) {
        this.code = code;
    }

    @Override
    public int compareTo(Coupon other) {
        return code.compareTo(other.code);
    }

    @Override
    public String toString() {
        return code;
    }
}

record Code(String text) implements Comparable<Code> {
    @Override
    public int compareTo(Code other) {
        return text.compareTo(other.text);
    }

    @Override
    public String toString() {
        return text;
    }
}

enum Tier { GOLD }

enum State { OPEN }
