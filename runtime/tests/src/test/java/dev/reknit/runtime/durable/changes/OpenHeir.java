package dev.reknit.runtime.durable.changes;

/** Uses the fields that it inherits from a class of another file. */
final class OpenHeir extends OpenItem {
    void editInherited() {
        count++;
        notes.append('x');
    }
}
