package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.OwnsState;
import java.util.Stack;
import java.util.concurrent.CompletableFuture;

/** Owns a thread-safe object of the JDK, so that a rollback also reverses the writes of its helper thread. */
@OwnsState
@SuppressWarnings("JdkObsolete") // A Stack is copied, and not tracked.
class Browser {
    private final Stack<String> pages = new Stack<>();

    /** Visits a page, fails to visit another, and returns the pages. */
    static String run() {
        Browser browser = new Browser();
        browser.visit("home");
        try {
            browser.visit("");
            return "visited no page";
        } catch (IllegalArgumentException rolledBack) {
            return browser.pages.toString();
        }
    }

    @Checkpointed
    void visit(String page) {
        CompletableFuture.runAsync(() -> pages.push(page)).join();
        if (page.isEmpty()) {
            throw new IllegalArgumentException("no page");
        }
    }
}
