package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.StateParts.Membership;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.ImageTypes;
import dev.reknit.runtime.state.codecs.InternalsCodec;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.PartLayout.Role;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.nio.Buffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a library or reflection could change if it is given an object, so that {@code Touches} can copy that
 * first. It walks the references from the object, and reports the mutable {@linkplain dev.reknit.runtime.state parts}
 * of the durable objects that this thread has locked. It stays out of other durable objects.
 *
 * <p>An unwoven object is traversed fully only if it is a part or the starting point. Any other may be a service that
 * leads to the whole application, and gets a {@linkplain RetainedParts bounded search}. Runs while the log is
 * paused.
 *
 * <p>An object that the walk reaches from a part is a part too. The flag {@code isPart} says that an object is known
 * to be one for that reason, or because the walk starts at it.
 *
 * @hidden Internal; not part of the API.
 */
public final class PartWalk implements Codec.References {
    private final List<StateParts> states;
    private final Depth depth;
    private final Set<Object> covered;
    private final Visitor visitor;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** The objects that a part refers to. They are visited first, so that no part is mistaken for an outside object. */
    private final Deque<Object> parts = new ArrayDeque<>(4);

    /** The queued objects that only other objects refer to. */
    private final Deque<Object> others = new ArrayDeque<>(4);

    /** The argument {@code isPart} of the running {@link #follow}, for the three callbacks. */
    private boolean isFollowingPart;

    private boolean foundHiddenSource;
    private long work;

    /** Specifies which objects may be written by code that receives a given object. */
    public enum Depth {
        /** The code may write to the object, or to the underlying object if it is a view. */
        OBJECT,
        /**
         * The code may also write to the objects reachable from the object, stopping at woven objects and tracked
         * collections.
         */
        UNTRACKED,
        /** The code may write to everything reachable from the object. */
        ALL
    }

    public interface Visitor {
        /** Receives a mutable object that is, or may be, a part. */
        void visit(Object object, PartLayout layout, boolean certain);
    }

    /** Creates a traversal that does not enter the objects in {@code covered}. */
    public PartWalk(List<StateParts> states, Depth depth, Set<Object> covered, Visitor visitor) {
        this.states = states;
        this.depth = depth;
        this.covered = covered;
        this.visitor = visitor;
    }

    /** Walks from an object, which may be known to be a part. Skips what earlier calls have seen. */
    public void from(@Nullable Object start, boolean isStartAPart) {
        add(start, isStartAPart);
        while (!parts.isEmpty() || !others.isEmpty()) {
            boolean isPart = !parts.isEmpty();
            Object next = (isPart ? parts : others).remove();
            if (!covered.contains(next) && !isExcluded(next, isPart) && seen.add(next)) {
                visit(next, isPart, /* isStart= */ next == start);
            }
        }
    }

    /** Returns the number of references that the walk has followed. */
    public long work() {
        return work;
    }

    public Set<Object> seen() {
        return seen;
    }

    /** Returns whether the walk has found a view that hides its source. That source may be any part. */
    public boolean hasFoundHiddenSource() {
        return foundHiddenSource;
    }

    /** Returns whether the walk stops before a woven object or a tracked collection. */
    private boolean isExcluded(Object object, boolean isPart) {
        if (!(object instanceof Marked marked)) {
            return false;
        }
        if (depth == Depth.UNTRACKED) {
            return true;
        }
        InstanceLock lock = object instanceof Tracked tracked ? tracked.reknit$lock() : null;
        if (lock != null && lock.listener() != null) { // A durable object is entered only under its lock.
            return !lock.isHeldByCurrentThread();
        }
        if (isPart || StateParts.membership(states, object) == Membership.PART) {
            return false;
        }
        return ChangeTracker.of(marked) != null; // It then belongs to the state of another durable object.
    }

    /**
     * Reports an object if it may be a part, and queues the objects behind it. Containers and holders, such as tracked
     * lists and records, need no copy themselves. A cursor, such as an iterator, does not show its collection, whose
     * elements code may write to at the depth {@code ALL}.
     */
    private void visit(Object object, boolean isPart, boolean isStart) {
        if (SourceProbe.IN_NATIVE_IMAGE && isPart) {
            ImageTypes.checkPart(object);
        }
        PartLayout layout = PartLayout.of(object);
        switch (layout.role()) {
            case IGNORED -> {}
            case CURSOR -> foundHiddenSource |= depth == Depth.ALL;
            case BUFFER -> visitBuffer((Buffer) object, isPart);
            case CONTAINER, HOLDER -> follow(object, layout, isPart);
            case MUTABLE, WRAPPER, WOVEN, UNWOVEN -> {
                Membership membership = isPart ? Membership.PART : StateParts.membership(states, object);
                if (membership == Membership.PART) {
                    visitPart(object, layout);
                } else {
                    visitOther(object, layout, membership, isStart);
                }
            }
        }
    }

    private void visitPart(Object part, PartLayout layout) {
        visitor.visit(part, layout, /* certain= */ true);
        if (layout.role() == Role.WRAPPER && part instanceof KeySetView) {
            addWrapped(part, /* isPart= */ true); // The key set writes to a map, but does not show its values.
        } else {
            follow(part, layout, /* isPart= */ true);
        }
    }

    /** Visits a mutable object that is not known to be a part. If it is unwoven, it counts as a service. */
    private void visitOther(Object object, PartLayout layout, Membership membership, boolean isStart) {
        boolean isService = layout.role() == Role.UNWOVEN;
        if (!isService && membership == Membership.UNKNOWN) {
            visitor.visit(object, layout, /* certain= */ false);
        }
        if (layout.role() == Role.WRAPPER) {
            // A wrapper, such as a synchronized list, writes to the object behind it, which may be a part.
            addWrapped(object, /* isPart= */ false);
        } else if (depth == Depth.ALL) { // Only this depth enters other objects outside the state.
            if (isStart || !isService) {
                follow(object, layout, /* isPart= */ false);
            } else if (RetainedParts.mayBeIn(object)) {
                addRetainedParts(object);
            }
        }
    }

    /** Queues the objects behind a wrapper. They do not depend on the state that is asked, so the first one will do. */
    private void addWrapped(Object wrapper, boolean isPart) {
        for (Object each : states.get(0).wrappedBy(wrapper)) {
            add(each, isPart);
        }
    }

    /**
     * Queues the parts that a service has retained. Durable objects are left out: many services refer to them, so each
     * call would copy the whole state.
     */
    private void addRetainedParts(Object service) {
        for (Object each : RetainedParts.in(service, states)) {
            if (states.stream().noneMatch(owner -> owner.root() == each)) {
                add(each, /* isPart= */ false);
            }
        }
    }

    private void visitBuffer(Buffer buffer, boolean isPart) {
        if (buffer.hasArray()) {
            add(buffer.array(), isPart);
        } else {
            // A writable buffer on the heap, such as the result of asIntBuffer, then hides the array that it writes to.
            foundHiddenSource |= !buffer.isDirect() && !buffer.isReadOnly();
        }
    }

    /** Queues the objects that an object refers to. Its codecs pass them to the three callbacks below. */
    private void follow(Object object, PartLayout layout, boolean isPart) {
        boolean isPrimitiveArray = object.getClass().isArray() && !(object instanceof Object[]);
        if (depth == Depth.OBJECT || isPrimitiveArray) {
            return;
        }
        isFollowingPart = isPart;
        for (Codec<?, ?> each : layout.codecs()) {
            // InternalsCodec copies the objects inside a library object, which this walk reaches through its fields.
            SavedContents<?, ?> contents =
                    each == InternalsCodec.INSTANCE ? null : SavedContents.read(each, object, isPart);
            if (contents != null) {
                contents.references(this);
            }
        }
    }

    private void add(@Nullable Object object, boolean isPart) {
        work++;
        if (object != null && PartLayout.of(object).role() != Role.IGNORED) {
            (isPart ? parts : others).add(object);
        }
    }

    @Override
    public void field(@Nullable Object target, String name) {
        add(target, isFollowingPart);
    }

    @Override
    public void element(@Nullable Object target, int index) {
        add(target, isFollowingPart);
    }

    @Override
    public void entry(@Nullable Object key, @Nullable Object value) {
        add(key, isFollowingPart);
        add(value, isFollowingPart);
    }
}
