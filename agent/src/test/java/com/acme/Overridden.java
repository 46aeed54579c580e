package com.acme;

import dev.reknit.Atomic;

/** An atomic method, and a subclass that has another in its place and does not mention Reknit. */
public class Overridden {
    @Atomic
    void run() {}

    /** Calls the override. */
    public static void main(String[] arguments) {
        new Overriding().run();
    }
}
