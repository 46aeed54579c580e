package com.acme;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** An unwoven part of a {@link Showcase}. */
public final class PlainLayers implements Showcase.Part {
    private final Object collection;
    private final Object wrapper;
    private final Object view;

    public PlainLayers(Showcase.Base base, UnaryOperator<Object> inner, UnaryOperator<Object> outer) {
        collection = switch (base) {
            case ARRAY_LIST -> new ArrayList<>();
            case LINKED_LIST -> new LinkedList<>();
            case SET -> new TreeSet<>();
            case MAP -> new HashMap<>();
        };
        wrapper = inner.apply(collection);
        view = outer.apply(wrapper);
    }

    @Override
    public List<Object> layers() {
        return List.of(view, wrapper, collection);
    }
}
