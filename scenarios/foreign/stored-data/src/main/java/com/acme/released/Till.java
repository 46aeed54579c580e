package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.List;

/** Holds an object of an ephemeral class, and a part with a field that {@code reknit.properties} declares ephemeral. */
@Checkpointed(name = "till")
final class Till {
    private static final class Drawer {
        private final List<String> sales = new ArrayList<>();
        private final List<String> log = new ArrayList<>();
    }

    @Key
    private final String name;

    private final Printer printer = new Printer();
    private final Drawer drawer = new Drawer();

    Till(String name) {
        this.name = name;
    }

    @Journaled
    String sell(String article) {
        drawer.sales.add(article);
        drawer.log.add(article);
        printer.print(article);
        if (article.equals("gin")) {
            throw new IllegalStateException("sold out");
        }
        return article;
    }

    String describe() {
        return name + " sold " + drawer.sales + ", logged " + drawer.log + ", printed " + printer;
    }
}
