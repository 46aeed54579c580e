package com.acme;

import dev.reknit.Atomic;

/** An atomic method, and a subclass that overrides it without mentioning Reknit. */
public class Overridden {
    @Atomic
    void run() {}

    /** Calls the override. */
    public static void main(String[] arguments) {
        new Overriding().run();
    }
}
