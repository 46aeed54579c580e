package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.Shelf;

/** A subclass that the build does not weave. */
final class UnwovenShelf extends Shelf {
    UnwovenShelf(String name) {
        super(name);
    }
}
