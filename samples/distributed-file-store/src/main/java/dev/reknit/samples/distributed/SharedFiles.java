package dev.reknit.samples.distributed;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Replicated;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The files, by name. Each process constructs an instance, and all instances share one replicated state. */
@Replicated
@Checkpointed(name = "files", every = 500, recoverFinals = true)
class SharedFiles {
    private final Map<String, byte[]> files = new HashMap<>();

    /** Stores a file, and returns once a majority of the members has it on disk. */
    @Journaled
    void put(String name, byte[] content) {
        files.put(name, content);
    }

    /** Deletes a file, and returns whether it existed. */
    @Journaled
    boolean delete(String name) {
        return files.remove(name) != null;
    }

    /** Returns the content last written through any member, or null if there is no such file. */
    byte @Nullable [] get(String name) {
        byte[] content = files.get(name);
        return content == null ? null : content.clone();
    }
}
