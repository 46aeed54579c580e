package dev.reknit.runtime.internal;

import java.nio.file.Path;

/** A parsed path or URL, as {@link Locations} returns it. {@code toString} never contains a secret. */
public sealed interface Location {
    /** Returns the normalized text. Use it to connect, never in a message: a URL may contain a password. */
    String text();

    /** A file or folder of this machine. A relative path stays relative. */
    record Local(Path path) implements Location {
        @Override
        public String text() {
            return path.toString();
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /** A URL with a lower-case scheme other than {@code file}. The caller decides whether it supports the scheme. */
    record Remote(String text) implements Location {
        /** Returns the part before the first colon. */
        public String scheme() {
            return text.substring(0, text.indexOf(':'));
        }

        @Override
        public String toString() {
            return Redaction.of(text);
        }
    }
}
