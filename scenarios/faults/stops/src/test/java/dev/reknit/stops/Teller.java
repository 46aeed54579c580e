package dev.reknit.stops;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;

/** Writes one line to two accounts, in a transaction or by a workflow. */
class Teller {
    @Atomic
    static void transfer(Account from, Account to, String line) {
        from.add(line);
        to.add(line);
    }

    @Workflow(name = "order")
    void order(@Key String line, String from, String to) {
        book(from, line);
        book(to, line);
    }

    @Step
    @Atomic
    void book(String account, String line) {
        Account.get(account).add(line);
    }
}
