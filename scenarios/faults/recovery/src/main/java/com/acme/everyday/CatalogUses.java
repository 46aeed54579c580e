package com.acme.everyday;

/** The operations on the catalogue. */
final class CatalogUses extends Uses<Catalog> {
    CatalogUses() {
        super("Catalog catalog = new Catalog(2024);", () -> new Catalog(2024));
        journaled("catalog.set(%s, %b);", (catalog, a, b) -> catalog.set(word(a), b));
        other("catalog.rates().put(%s, %b);", (catalog, a, b) -> catalog.rates().put(word(a), b));
        other("catalog.rates().entrySet().iterator().remove() of the first;", (catalog, a, b) -> {
            if (catalog.rates().size() == 1) {
                catalog.rates().keySet().removeIf(each -> true);
            }
        });
        other("catalog.ask();", (catalog, a, b) -> catalog.ask());
    }
}
