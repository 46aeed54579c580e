package com.acme.plain;

import java.util.ArrayList;
import java.util.List;

/** A class that is not woven, because no step declares it. */
public final class Invoice {
    public int cents = 100;
    public final List<Invoice> parts = new ArrayList<>();

    @Override
    public String toString() {
        return cents + "" + parts;
    }
}
