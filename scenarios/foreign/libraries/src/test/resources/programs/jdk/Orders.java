package com.acme;

import java.util.Comparator;

/** Constants in a class that is no part of the state. */
final class Orders {
    static final Comparator<Integer> BY_REST =
            Comparator.comparing((Integer each) -> each % 3).thenComparing(each -> each);
    static final Comparator<Integer> NULLS_LAST = Comparator.nullsLast(Comparator.comparing(each -> -each));
    static final Comparator<Integer> PLAIN = (one, other) -> other - one;
    static final Comparator<Integer> ANONYMOUS = new Comparator<>() {
        @Override
        public int compare(Integer one, Integer other) {
            return other - one;
        }
    };

    private Orders() {}
}
