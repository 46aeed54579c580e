package dev.reknit.runtime.encoding.read;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies the saved additions and removals of a set to a list, if a final field held a set and now holds a list. They
 * go through a temporary set, since an addition may name an element that is already present.
 */
final class ListOfKeys {
    final Set<Object> set;
    private final List<Object> list;

    @SuppressWarnings("unchecked") // The elements were saved from the same field.
    ListOfKeys(List<?> list) {
        this.list = (List<Object>) list;
        this.set = new LinkedHashSet<>(list);
    }

    void copyToList() {
        list.clear();
        list.addAll(set);
    }
}
