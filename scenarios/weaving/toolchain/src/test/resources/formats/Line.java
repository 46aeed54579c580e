package com.acme.shop;

/** Has no annotation, and is woven only as state. */
public class Line {
    private int quantity;

    public static void use() {
        new Line().quantity++;
    }

    /** Changes an object that no constructor of its class need have created. */
    public static void clear(Line line) {
        line.quantity = 0;
    }
}
