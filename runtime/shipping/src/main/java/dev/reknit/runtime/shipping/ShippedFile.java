package dev.reknit.runtime.shipping;

import java.util.List;

/** A file at a site: its extents in order, followed by zeros up to its size. */
record ShippedFile(long size, List<Extent> extents) {
    static final ShippedFile EMPTY = new ShippedFile(0, List.of());

    long end() {
        return extents.stream().mapToLong(Extent::length).sum();
    }
}
