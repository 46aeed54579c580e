package com.acme.everyday;

/** Each release has a label of its own, and lacks the classes and fields of the others. */
final class Label1 {
    private int number;

    void print(int value) {
        number = value;
    }

    int number() {
        return number;
    }
}
