package com.acme.released;

import java.nio.file.Files;
import java.nio.file.Path;

/** A part of a {@link Shelf}. The fixtures have articles that were saved before the field {@code origin} was added. */
final class Article {
    private final String title;
    private String origin = origin();

    Article(String title) {
        this.title = title;
    }

    /** The file exists only while the fixture is written. */
    private static String origin() {
        return Files.exists(Path.of("outage")) ? "release" : "later";
    }

    @Override
    public String toString() {
        return title + " from " + origin;
    }
}
