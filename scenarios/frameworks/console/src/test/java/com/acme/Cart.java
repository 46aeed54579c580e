package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A durable object with secrets, a cycle, and text from its users. */
@Checkpointed
public class Cart {
    @Key
    private final String customer;

    private final List<Line> lines = new ArrayList<>();
    private final Map<String, Object> notes = new LinkedHashMap<>();
    private long cents;
    private String password;

    record Line(String item, int price) {}

    public Cart(String customer) {
        this.customer = customer;
    }

    @Journaled(arguments = true)
    public void add(String item, int price) {
        lines.add(new Line(item, price));
        cents += price;
    }

    @Journaled
    public void removeFirst() {
        cents -= lines.remove(0).price;
    }

    @Journaled(arguments = true)
    public void signIn(String password) {
        this.password = password;
        notes.put("apiKeys", new HashSet<>(Set.of(password)));
        notes.put("callback", "https://ann:" + password + "@shop.invalid/paid");
        notes.put("all", notes);
    }

    @Journaled(arguments = true)
    public void note(String text) {
        notes.put(text, text);
    }
}
