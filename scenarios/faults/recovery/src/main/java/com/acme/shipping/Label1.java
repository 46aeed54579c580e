package com.acme.shipping;

/**
 * The label class of one release. Each release has its own label class, and lacks the classes and fields of the other
 * releases.
 */
final class Label1 {
    private int number;

    void print(int value) {
        number = value;
    }

    int number() {
        return number;
    }
}
