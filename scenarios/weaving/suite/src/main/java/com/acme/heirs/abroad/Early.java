package com.acme.heirs.abroad;

import com.acme.heirs.Late;
import java.util.function.IntSupplier;

/** A subclass that is used before its superclass has been loaded. */
public final class Early extends Late {
    public static String call(IntSupplier script) {
        return new Early().work(script);
    }

    @Override
    public String work(IntSupplier script) {
        return "early " + script.getAsInt();
    }
}
