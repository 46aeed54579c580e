package org.shelves;

import java.text.DecimalFormat;
import java.time.Month;

/** A library class whose transient fields are a helper, and a hash code that differs between processes. */
public final class Label {
    private final Month month = Month.MAY;
    private transient DecimalFormat format;
    private transient int hash;

    @Override
    public int hashCode() {
        if (hash == 0) {
            format = new DecimalFormat("0");
            hash = month.hashCode();
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Label label && label.month == month;
    }
}
