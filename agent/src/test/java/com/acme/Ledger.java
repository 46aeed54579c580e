package com.acme;

import java.util.Arrays;

/**
 * Makes a booking and a failing one, and prints the state and the tracked classes. With an argument, postings are
 * loaded before their book.
 */
public final class Ledger {
    private Ledger() {}

    /** Runs the application. */
    public static void main(String[] arguments) {
        if (arguments.length > 0) {
            System.out.println(new Posting(1));
        }
        Book book = new Book();
        book.add(5);
        try {
            book.addAndFail(7);
        } catch (IllegalStateException expected) {
            System.out.println(expected.getMessage());
        }
        System.out.println(book + " " + says(Book.class) + " " + says(Posting.class) + " " + says(Ledger.class));
    }

    private static String says(Class<?> type) {
        boolean tracked = Arrays.stream(type.getInterfaces())
                .anyMatch(each -> each.getName().contains(".tracked."));
        return type.getSimpleName() + (tracked ? " logs" : " is copied");
    }
}
