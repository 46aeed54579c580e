package com.acme;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Range;
import com.google.protobuf.Duration;
import com.google.protobuf.Value;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import kotlin.Pair;
import org.joda.money.CurrencyUnit;
import org.joda.money.Money;
import org.roaringbitmap.RoaringBitmap;

@Checkpointed
public class Earlier {
    private Money balance;
    private final Money limit = Money.parse("USD 9");
    private final ObjectNode json = new ObjectNode(new JsonNodeFactory(true));
    private final RoaringBitmap bits = new RoaringBitmap();
    private Duration waited;
    private final Map<String, Value> values = new TreeMap<>();
    private Pair<String, Integer> pair;
    private Range<Integer> range;

    @Journaled
    void add(int i) {
        balance = balance == null ? Money.ofMajor(CurrencyUnit.EUR, i) : balance.plusMajor(i);
        json.put("n" + i, new BigDecimal(i + ".10"));
        if (i == 2) {
            json.putNull("none");
        }
        bits.add(i);
        waited = Duration.newBuilder().setSeconds(i).build();
        values.put("n" + i, Value.newBuilder().setNumberValue(i).build());
        pair = new Pair<>("n" + i, i);
        range = Range.closed(1, i);
    }

    @Override
    public String toString() {
        Map<String, Double> numbers = new TreeMap<>();
        values.forEach((name, value) -> numbers.put(name, value.getNumberValue()));
        return balance + " " + limit + " " + json + " " + bits + " " + waited.getSeconds() + " " + numbers + " " + pair
                + " " + range;
    }

    public static void main(String[] arguments) {
        Earlier libraries = new Earlier();
        Locked locked = new Locked();
        if (arguments[0].equals("write")) {
            libraries.add(1);
            libraries.add(2);
            locked.add("bb");
            locked.add("a");
        } else {
            System.out.println(libraries);
            System.out.println(locked + " replayed " + Locked.calls);
        }
        if (arguments[0].equals("continue")) {
            libraries.add(3);
            locked.add("ccc");
        }
        Runtime.getRuntime().halt(0);
    }
}

/** Its lock and its comparator once selected replay. */
@Checkpointed
class Locked {
    static int calls;

    private final Object lock = new Object();
    private final TreeSet<String> words = new TreeSet<>(Comparator.comparingInt(String::length));

    @Journaled
    void add(String word) {
        calls++;
        synchronized (lock) {
            words.add(word);
        }
    }

    @Override
    public String toString() {
        return words.toString();
    }
}
