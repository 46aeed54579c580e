package com.acme.released;

import dev.reknit.runtime.durable.Checkpoints;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Uses the keyed objects that Reknit loads on demand. */
final class Carts {
    private Carts() {}

    /** Adds an article to the carts of the first users. Every tenth user also makes a visit. */
    static void fill(int users, String article) {
        for (int user = 0; user < users; user++) {
            Checkpoints.get(Cart.class, "user" + user).add(article);
            if (user % 10 == 0) {
                Checkpoints.get(Visitor.class, "user" + user).visit();
            }
        }
    }

    static void remove(String user) {
        Checkpoints.remove(Cart.class, user);
    }

    static String list() {
        return Stream.concat(all(Cart.class), all(Visitor.class)).collect(Collectors.joining("\n"));
    }

    private static Stream<String> all(Class<?> type) {
        return Checkpoints.keys(type).stream()
                .map(key -> Checkpoints.get(type, key).toString());
    }
}
