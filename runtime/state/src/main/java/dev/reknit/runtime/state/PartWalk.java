package dev.reknit.runtime.state;

import dev.reknit.runtime.state.PartLayout.Role;
import dev.reknit.runtime.state.StateParts.Membership;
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
 * Finds what a library or reflection could change if it is given an object, so that {@link Touches} can copy that
 * first. It walks the references from the object, and reports the mutable {@linkplain dev.reknit.runtime.state parts}
 * of the durable objects that this thread has locked. It stays out of other durable objects.
 *
 * <p>An unwoven object is traversed fully only if it is a part or the starting point. Any other may be a service that
 * leads to the whole application, and gets a {@linkplain KeptParts bounded search}. Runs while the log is
 * {@linkplain UndoLog#pause paused}.
 */
final class PartWalk implements Codec.References {
    private final List<StateParts> states;
    private final Depth depth;
    private final Set<Object> covered;
    private final Visitor visitor;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** The objects that a part refers to. They are visited first, so that no part is mistaken for an outside object. */
    private final Deque<Object> parts = new ArrayDeque<>(4);

    /** The queued objects that only other objects refer to. */
    private final Deque<Object> others = new ArrayDeque<>(4);

    /** Whether the object being visited is a part, which makes the objects that it refers to parts too. */
    private boolean inPart;

    private boolean foundHiddenSource;
    private long work;

    /** Specifies which objects may be written by code that receives a given object. */
    enum Depth {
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

    interface Visitor {
        /** Receives a mutable object that is, or may be, a part. */
        void visit(Object object, PartLayout layout, boolean certain);
    }

    /** Creates a traversal that does not enter the objects in {@code covered}. */
    PartWalk(List<StateParts> states, Depth depth, Set<Object> covered, Visitor visitor) {
        this.states = states;
        this.depth = depth;
        this.covered = covered;
        this.visitor = visitor;
    }

    /** Walks from an object, which is known to be a part if {@code isPart}. Skips what earlier calls have seen. */
    void from(@Nullable Object start, boolean isPart) {
        inPart = isPart;
        add(start);
        while (!parts.isEmpty() || !others.isEmpty()) {
            inPart = !parts.isEmpty();
            Object next = (inPart ? parts : others).remove();
            if (!covered.contains(next) && !isExcluded(next) && seen.add(next)) {
                visit(next, next == start);
            }
        }
    }

    /** Returns the number of references that the walk has followed. */
    long work() {
        return work;
    }

    Set<Object> seen() {
        return seen;
    }

    /** Returns whether the walk has found a view that hides its source. That source may be any part. */
    boolean isOpaque() {
        return foundHiddenSource;
    }

    /** Excludes unlocked durable objects and the parts of other states; at {@code UNTRACKED}, all marked objects. */
    private boolean isExcluded(Object object) {
        if (!(object instanceof Marked marked)) {
            return false;
        }
        if (depth == Depth.UNTRACKED) {
            return true;
        }
        InstanceLock lock = object instanceof Tracked tracked ? tracked.reknit$lock() : null;
        if (lock != null && lock.listener() != null) {
            return !lock.isHeldByCurrentThread();
        }
        return !inPart && StateParts.membership(states, object) != Membership.PART && Keeper.of(marked) != null;
    }

    /**
     * Reports an object if it may be a part, and queues the objects behind it. Containers and holders, such as tracked
     * lists and records, need no copy themselves.
     */
    private void visit(Object object, boolean isStart) {
        PartLayout layout = PartLayout.of(object);
        switch (layout.role()) {
            case IGNORED -> {}
            case CURSOR -> foundHiddenSource |= depth == Depth.ALL;
            case BUFFER -> visitBuffer((Buffer) object);
            case CONTAINER, HOLDER -> follow(object, layout);
            case MUTABLE, WRAPPER, WOVEN, UNWOVEN -> visitMutable(object, layout, isStart);
        }
    }

    /** An unwoven object that is not known to be a part counts as a service, and is never reported. */
    private void visitMutable(Object object, PartLayout layout, boolean isStart) {
        Membership membership = inPart ? Membership.PART : StateParts.membership(states, object);
        inPart = membership == Membership.PART;
        boolean isService = !inPart && layout.role() == Role.UNWOVEN;
        if (!isService && membership != Membership.OUTSIDE) {
            visitor.visit(object, layout, /* certain= */ inPart);
        }
        if (layout.role() == Role.WRAPPER && (!inPart || object instanceof KeySetView)) {
            // A wrapper, such as a synchronized list, writes to the object behind it, which may be a part even if the
            // wrapper is not.
            states.get(0).wrappedBy(object).forEach(this::add);
        } else if (inPart) {
            follow(object, layout);
        } else if (depth == Depth.ALL) { // Only this depth enters other objects outside the state.
            if (isStart || !isService) {
                follow(object, layout);
            } else if (KeptParts.mayBeIn(object)) {
                addRetainedParts(object);
            }
        }
    }

    /**
     * Adds the parts that a holder has retained. Durable objects are left out: many services refer to them, so each
     * call would copy the whole state.
     */
    private void addRetainedParts(Object holder) {
        for (Object each : KeptParts.in(holder, states)) {
            if (states.stream().noneMatch(owner -> owner.root() == each)) {
                add(each);
            }
        }
    }

    private void visitBuffer(Buffer buffer) {
        if (buffer.hasArray()) {
            add(buffer.array());
        } else {
            foundHiddenSource |= !buffer.isDirect() && !buffer.isReadOnly();
        }
    }

    /** Queues the objects that an object refers to. Its codecs pass them to the three callbacks below. */
    private void follow(Object object, PartLayout layout) {
        boolean isPrimitiveArray = object.getClass().isArray() && !(object instanceof Object[]);
        if (depth == Depth.OBJECT || isPrimitiveArray) {
            return;
        }
        for (Codec<?, ?> each : layout.codecs()) {
            Saved<?, ?> contents = each == InternalsCodec.INSTANCE ? null : Touch.read(each, object, inPart);
            if (contents != null) {
                contents.references(this);
            }
        }
    }

    private void add(@Nullable Object object) {
        work++;
        if (object != null && PartLayout.of(object).role() != Role.IGNORED) {
            (inPart ? parts : others).add(object);
        }
    }

    @Override
    public void field(@Nullable Object target, String name) {
        add(target);
    }

    @Override
    public void element(@Nullable Object target, int index) {
        add(target);
    }

    @Override
    public void entry(@Nullable Object key, @Nullable Object value) {
        add(key);
        add(value);
    }
}
