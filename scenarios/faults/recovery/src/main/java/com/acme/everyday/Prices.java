package com.acme.everyday;

import java.math.BigDecimal;

/** A price service, which is created at start-up and is not part of any state. */
public final class Prices {
    private boolean closed;

    BigDecimal of(String item) {
        if (closed) {
            throw new IllegalStateException("the shop is closed");
        }
        return BigDecimal.valueOf(item.length() * 125L, 2);
    }

    void close() {
        closed = true;
    }
}
