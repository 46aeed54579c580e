package com.acme;

/** See {@link Overridden}. */
public class Overriding extends Overridden {
    @Override
    void run() {
        System.out.println("ran");
    }
}
