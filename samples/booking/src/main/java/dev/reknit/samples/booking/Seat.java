package dev.reknit.samples.booking;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import org.jspecify.annotations.Nullable;

@Checkpointed
class Seat {
    @Key
    private final String number;

    private @Nullable String owner;

    Seat(String number) {
        this.number = number;
    }

    boolean isFree() {
        return owner == null;
    }

    @Journaled
    void sellTo(String id) {
        owner = id;
    }

    @Checkpointed(readOnly = true)
    String status() {
        return isFree() ? "free" : "sold to " + owner;
    }
}
