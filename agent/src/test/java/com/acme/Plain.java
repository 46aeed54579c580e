package com.acme;

/** An application without a logging library. */
public final class Plain {
    private Plain() {}

    public static void main(String[] arguments) {
        System.out.println(new Flaky().answer());
    }
}
