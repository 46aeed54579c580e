package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.StateImage;
import dev.reknit.runtime.encoding.ValueCopier;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The arguments of a call for each replica: the primary gets the caller's, standbys get copies. Not thread-safe. */
final class ReplicaArguments {
    private final ReplicaSet replicas;
    private final @Nullable Object[] given;
    private final boolean areValues; // Immutable values need no copies.
    private final byte @Nullable [] encoded;
    private boolean hasParts;

    /** Captures the current values of the arguments. */
    ReplicaArguments(ReplicaSet replicas, @Nullable Object[] given) {
        this.replicas = replicas;
        this.given = given;
        boolean values = true;
        for (Object each : given) {
            values &= ValueCopier.isValue(each);
        }
        this.areValues = values;
        this.encoded = values ? null : replicas.copier().encode(given, this::noteIfPart);
        if (!canBeCopied()) {
            hasParts = Arrays.stream(given).anyMatch(this::refersToPart);
        }
    }

    /**
     * Returns whether an object counts as a part of the primary's state. Records and immutable JDK objects are
     * identified by their contents, so they do not count. Sets {@link #hasParts} if it finds a part.
     */
    private boolean noteIfPart(Object object) {
        boolean isPart = replicas.durable().unsaved().watchList().mayBePart(object)
                && (object instanceof Saveable || StateImage.canChange(object));
        hasParts |= isPart;
        return isPart;
    }

    private boolean refersToPart(@Nullable Object argument) {
        boolean[] found = {false};
        // The encoding serves only to visit every object that the argument reaches.
        return replicas.copier().encode(argument, each -> found[0] |= noteIfPart(each)) != null && found[0];
    }

    boolean canBeCopied() {
        return areValues || encoded != null;
    }

    /**
     * Returns whether the arguments refer to objects in the primary's state, of which the other replicas have their own
     * copies.
     */
    boolean hasParts() {
        return hasParts;
    }

    /** Returns copies of the arguments. The arguments must be copyable, and must not refer to the state. */
    @Nullable
    Object[] copy() {
        return encoded == null
                ? given
                : (Object[]) Objects.requireNonNull(replicas.copier().decode(encoded));
    }

    /**
     * Copies the primary's state to a standby. Returns the arguments, with references to the state redirected to that
     * copy.
     */
    @Nullable
    Object[] moveTo(Replica standby) {
        @Nullable Object[] parts = new Object[given.length];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = refersToPart(given[i]) ? given[i] : null;
        }
        @Nullable Object[] moved = standby.load(replicas.image(replicas.primary(), parts));
        for (int i = 0; i < moved.length; i++) {
            moved[i] = parts[i] == null ? given[i] : moved[i];
        }
        return moved;
    }
}
