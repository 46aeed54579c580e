package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.encoding.read.ValueCopier;
import dev.reknit.runtime.encoding.types.Saveable;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a call for each replica: the primary gets the caller's, and standbys get copies. Not thread-safe.
 *
 * <p>Immutable values need no copies. Other arguments are encoded once, and decoded for each standby. An argument may
 * also lead to a <i>part</i> of the primary's state. A copy of that would not be the standby's own part, so
 * {@link #moveTo} copies such arguments together with the state.
 */
final class ReplicaArguments {
    private final ReplicaSet replicas;
    private final @Nullable Object[] given;

    /** Whether all arguments are immutable values. */
    private final boolean areValues;

    /** The encoded arguments without their parts; null if they {@link #areValues}, or if one cannot be encoded. */
    private final byte @Nullable [] encoded;

    /** Set by {@link #noteIfPart}, which the encoder calls for each object that it reaches. */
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
            // The encoding has stopped at an argument that it refuses, and has not seen the rest. Test each alone.
            hasParts = Arrays.stream(given).anyMatch(this::refersToPart);
        }
    }

    /**
     * Returns whether an object counts as a part of the primary's state, in which case the encoder omits it. Records
     * and immutable JDK objects are identified by their contents, so they do not count.
     */
    private boolean noteIfPart(Object object) {
        boolean isPart = replicas.durable().unsaved().watchList().mayBePart(object)
                && (object instanceof Saveable || StateImage.canChange(object));
        hasParts |= isPart;
        return isPart;
    }

    /** Returns whether an argument leads to a part. Returns false if it cannot be encoded, and thus not be moved. */
    private boolean refersToPart(@Nullable Object argument) {
        boolean[] found = {false};
        // The encoding serves only to visit every object that the argument reaches.
        byte[] bytes = replicas.copier().encode(argument, each -> found[0] |= noteIfPart(each));
        return bytes != null && found[0];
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
        // The arguments that lead to parts, with null in the place of the others, which are passed on unchanged.
        @Nullable Object[] withParts = new Object[given.length];
        for (int i = 0; i < withParts.length; i++) {
            withParts[i] = refersToPart(given[i]) ? given[i] : null;
        }
        @Nullable Object[] moved = standby.load(replicas.takeImage(replicas.primary(), withParts));
        for (int i = 0; i < moved.length; i++) {
            moved[i] = withParts[i] == null ? given[i] : moved[i];
        }
        return moved;
    }
}
