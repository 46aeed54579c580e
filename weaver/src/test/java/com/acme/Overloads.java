package com.acme;

import dev.reknit.Fallback;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Refers to methods that are overloaded, or declared in a generic interface. Each of these uses is valid. */
public class Overloads extends Generics.Base<String> implements Generics.Answers<Long, List<String>> {
    private int runs;

    private boolean isStale(Integer found) {
        throw new AssertionError("not this one");
    }

    private boolean isStale(String found) {
        return found.isEmpty();
    }

    private boolean isStale(Object found) {
        throw new AssertionError("not this one");
    }

    @Retry(on = "isStale", jitter = 0)
    public String tested() {
        return runs++ == 0 ? "" : "tested";
    }

    @Retry(on = "isStale", jitter = 0)
    public CompletionStage<String> testedLater() {
        return CompletableFuture.completedFuture(runs++ == 0 ? "" : "testedLater");
    }

    @Redundant(alternates = "second", accept = "isFine")
    public CharSequence accepted() {
        return "";
    }

    private String second() {
        return "accepted";
    }

    private boolean isFine(CharSequence found) {
        return found.length() > 0;
    }

    private boolean isFine(int found) {
        throw new AssertionError("not this one");
    }

    @Fallback(fallbackMethod = "absent")
    public List<String> find(Long key) {
        throw new IllegalStateException("down");
    }

    @Fallback(fallbackMethod = "none")
    public Optional<List<String>> search(Long key) {
        throw new IllegalStateException("down");
    }

    @Redundant(alternates = "spare")
    public String numbered(Integer key) {
        throw new IllegalStateException("down");
    }

    @Fallback(fallbackMethod = "sameAgain")
    public <X extends Exception> List<? extends Number> generic(Class<X> type) throws X, IOException {
        throw new IOException("down");
    }

    private <Y extends Exception> List<Integer> sameAgain(Class<Y> type) {
        return List.of();
    }
}
