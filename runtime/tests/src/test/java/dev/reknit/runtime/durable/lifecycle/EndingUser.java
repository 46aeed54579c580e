package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.Stock;
import java.io.IOException;

/** A process that changes a durable object in an unjournaled call, prints a confirmation, and then idles. */
final class EndingUser {
    private EndingUser() {}

    /** The argument is the amount to add. Exits on any input, or when it is terminated. */
    public static void main(String[] arguments) throws IOException {
        Stock stock = new Stock("main");
        System.out.println("found " + stock.total());
        stock.count(Long.parseLong(arguments[0]));
        System.out.println("changed");
        int told = System.in.read();
        if (told >= 0) {
            System.exit(7);
        }
    }
}
