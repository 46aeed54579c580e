package dev.reknit.samples.twophase;

import java.util.List;

/** Formats the line in which the shop reports the orders recorded by each transaction participant. */
final class Audit {
    private Audit() {}

    static String format(
            List<Integer> object, List<Integer> orders, List<Integer> payments, List<Integer> messages, int prepared) {
        return "object " + object + ", orders " + orders + ", payments " + payments + ", messages " + messages
                + ", prepared " + prepared;
    }

    /** Returns the report of a shop in which all participants have these orders, and nothing is prepared. */
    static String agreeingOn(List<Integer> orders) {
        return format(orders, orders, orders, orders, 0);
    }
}
