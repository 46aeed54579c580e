package com.acme;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;

/** Forms cycles of final fields that lead through library objects. */
class Order {
    private final ImmutableList<Line> lines;
    private final Multimap<Line, String> notes = LinkedHashMultimap.create();

    Order(int number) {
        lines = ImmutableList.of(new Line(this, number), new Line(this, -number - 1));
        notes.put(lines.get(0), "first");
    }

    String describe() {
        return lines.get(0).number() + " " + (lines.get(1).order() == this) + " " + notes.get(lines.get(0));
    }

    record Line(Order order, int number) {}
}
