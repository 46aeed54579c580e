package dev.reknit.runtime.journal;

import dev.reknit.runtime.store.RecordReader;
import org.jspecify.annotations.Nullable;

/**
 * The journal records of one object, including those that compaction has moved into a pack.
 *
 * @hidden Internal; not part of the API.
 */
public interface RecordSource {
    /** Returns the index of the object's records; null if it has no records. */
    @Nullable
    LoggedObject logged();

    /** Reads the object's records after a position, in order. Records of other objects may be among them. */
    void read(long after, RecordReader reader);
}
