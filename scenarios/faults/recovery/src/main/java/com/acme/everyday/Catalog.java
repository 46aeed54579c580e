package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.HashMap;
import java.util.Map;

/** Interest rates that several banks share; durable by itself. */
@Checkpointed
public class Catalog {
    @Key
    private final int year;

    private final Map<String, Integer> rates = new HashMap<>();
    private int asked;

    Catalog(int year) {
        this.year = year;
    }

    @Journaled
    void set(String kind, int rate) {
        rates.put(kind, rate);
    }

    Map<String, Integer> rates() {
        return rates;
    }

    void ask() {
        asked++;
    }
}
