package dev.reknit.runtime.state;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Walks over everything that is reachable from some objects and saves it. Breadth first, so that
 * the path in a message is a shortest one; with a queue, so that a long list does not overflow the
 * stack. What cannot be captured ends the walk, or is remembered with its path, and the rest is saved.
 */
final class Capture implements Codec.References {
    private final CaptureLayouts layouts;
    private final Set<Object> seen;
    private final Deque<Found> found = new ArrayDeque<>(4);
    private final List<Saved<?, ?>> saved = new ArrayList<>(2);
    private final List<Unsaved> unsaved = new ArrayList<>(0);
    private final boolean refuses;

    private final List<Object> added = new ArrayList<>(2);

    /** The largest collection that was saved; null if none is large. */
    private @Nullable ObjectPath largest;

    private int largestSize;

    /** Whether the call is on a durable object, whose state excludes a container's beans. */
    private boolean durable;

    /** Where the contents are whose references are being taken; null for a root. */
    private @Nullable ObjectPath place;

    /** Whether those references are behind a transient field, where an object that cannot be captured is skipped. */
    private boolean optional;

    private record Found(Object object, ObjectPath place, CaptureLayout layout, boolean optional) {}

    /**
     * Begins a walk.
     *
     * @param seen what was saved already; what is saved now is added
     * @param refuses whether it is to fail if there is something that cannot be captured
     */
    Capture(CaptureLayouts layouts, Set<Object> seen, boolean refuses) {
        this.layouts = layouts;
        this.seen = seen;
        this.refuses = refuses;
    }

    /**
     * The object of the call: looked into even if it is of a kind that is shared elsewhere, such as
     * an enum constant.
     */
    void root(Object self) {
        InstanceLock lock = self instanceof Tracked tracked ? tracked.reknit$lock() : null;
        durable = lock != null && lock.listener() != null;
        take(self, self.getClass(), layouts.inside(self.getClass()));
    }

    /** Another object to begin at. */
    void root(@Nullable Object object, String name) {
        if (object != null) {
            take(object, name, layouts.of(object.getClass()));
        }
    }

    /**
     * Walks, and gives the snapshot.
     *
     * @throws StateCaptureException if there is something that cannot be captured, and it refuses that
     */
    GraphSnapshot finish() {
        boolean whole = false;
        try {
            for (Found each = found.poll(); each != null; each = found.poll()) {
                for (Codec<?, ?> part : each.layout().parts()) {
                    save(part, each);
                }
            }
            whole = true;
            return new GraphSnapshot(saved, unsaved, added.size() - unsaved.size());
        } finally {
            if (!whole) {
                added.forEach(seen::remove);
            }
        }
    }

    /** Tells of the largest collection that was saved, if it is large. */
    void tell(Site site) {
        if (largest != null) {
            LargeCopies.tell(site, largest, largestSize);
        }
    }

    @SuppressWarnings("unchecked")
    private <T, S> void save(Codec<T, S> codec, Found found) {
        T object = (T) found.object();
        boolean isTransient = codec instanceof FieldsCodec fields && fields.isTransient();
        if (isTransient && Libraries.isResource(object)) {
            return;
        }
        S contents;
        try {
            contents = codec.read(object);
        } catch (Exception | LinkageError failure) {
            String reason = "reading " + object.getClass().getName() + " threw " + failure;
            if (!found.optional()) {
                leaveOut(new Unsaved(object, found.place(), reason, failure));
            }
            return;
        } catch (Error fatal) {
            throw fatal;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
        saved.add(new Saved<>(codec, object, contents, found.place()));
        int size = LargeCopies.size(object);
        if (size > largestSize) {
            largestSize = size;
            largest = found.place();
        }
        place = found.place();
        optional = found.optional() || isTransient;
        codec.references(contents, this);
    }

    @Override
    public void field(@Nullable Object target, String name) {
        if (target != null) {
            take(target, name, layouts.of(target.getClass()));
        }
    }

    @Override
    public void element(@Nullable Object target, int index) {
        if (target != null) {
            CaptureLayout layout = layouts.of(target.getClass());
            if (!layout.isShared()) {
                take(target, index, layout);
            }
        }
    }

    @Override
    public void entry(@Nullable Object key, @Nullable Object value) {
        if (key != null) {
            CaptureLayout layout = layouts.of(key.getClass());
            if (!layout.isShared()) {
                take(key, new ObjectPath.Key(key), layout);
            }
        }
        if (value != null) {
            CaptureLayout layout = layouts.of(value.getClass());
            if (!layout.isShared()) {
                take(value, new ObjectPath.Value(key), layout);
            }
        }
    }

    private void take(Object target, Object step, CaptureLayout layout) {
        if (layout.isShared() || (durable && !(target instanceof Tracked) && Host.isComponent(target))) {
            return;
        }
        if (optional && (layout.refusal() != null || isEntrySet(target) || Libraries.isResource(target))) {
            return;
        }
        if (seen.add(target)) {
            added.add(target);
            ObjectPath at = new ObjectPath(place, step);
            if (layout.refusal() == null) {
                found.add(new Found(target, at, layout, optional));
            } else {
                String reason = "it is a " + target.getClass().getName() + ", " + layout.refusal();
                leaveOut(new Unsaved(target, at, reason, null));
            }
        }
    }

    /** Libraries cache this view beside its map. Restoring the map replaces its entries, which is no damage. */
    private static boolean isEntrySet(Object object) {
        return TypeRules.isJdk(object.getClass()) && object.getClass().getName().contains("EntrySet");
    }

    private void leaveOut(Unsaved part) {
        if (refuses) {
            throw new StateCaptureException(
                    part.place() + " cannot be captured: " + part.reason()
                            + ". Annotate the field with @Ephemeral, or make it transient, if it is not part of the state",
                    part.cause());
        }
        unsaved.add(part);
    }
}
