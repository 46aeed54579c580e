package dev.reknit.runtime.encoding.read;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Takes the changes by key of a saved set for the list in a final field. Such a change may add a present element. */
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
