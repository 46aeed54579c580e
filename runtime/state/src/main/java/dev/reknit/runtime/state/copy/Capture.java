package dev.reknit.runtime.state.copy;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.FieldsCodec;
import dev.reknit.runtime.state.codecs.ImageTypes;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.codecs.ThreadSafety;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.copy.CaptureLayouts.Origin;
import dev.reknit.runtime.state.copy.Declarations.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Traverses and copies everything that is reachable from a set of roots. The traversal is breadth-first, so that an
 * error message shows a shortest path and a long list does not overflow the stack. An object that cannot be copied
 * either fails the capture, or is recorded with its path while the rest is copied.
 *
 * <p>An instance is used once. The caller adds the roots, and calls {@link #finish}. That saves each queued object with
 * the codecs of its class, which pass its references back to {@link #field}, {@link #element} and {@link #entry} to be
 * queued in turn.
 */
public final class Capture implements Codec.References {
    private static final int MAX_READS = 100;

    private final CaptureLayouts layouts;
    private final Set<Object> seen;
    /** The objects that are queued to be saved. */
    private final Deque<Found> pending = new ArrayDeque<>(4);

    private final List<SavedContents<?, ?>> saved = new ArrayList<>(2);
    private List<Unsaved> unsaved = List.of();
    private final boolean failsIfUncapturable;
    /** The receiver given to {@link #reached}, from which an error message searches the path; or null. */
    private @Nullable Object reachedFrom;

    /** The objects that this traversal has added to {@code seen}. They are removed again if it fails. */
    private final List<Object> added = new ArrayList<>(2);

    /** The largest collection that was saved; null if none is large. */
    private LargeCopies.@Nullable Copy largest;

    /** The number of elements in all saved collections of the JDK. */
    private long elements;

    /** Whether the root is a durable object, whose state excludes a container's beans. */
    private boolean isRootDurable;

    /** Whether even the root is {@linkplain #optional optional}. */
    private boolean isOptional;

    /** The scope for which the {@link Declarations} are followed; null if they are not. */
    private @Nullable LogScope asking;

    /** The object from which that scope has read the root; null if it is unknown. */
    private @Nullable Object holder;

    /** See {@link GraphSnapshot#owned}. */
    private @Nullable Set<Object> owned;

    // The callbacks of a codec do not receive the object that it saves, the referrer. So save() describes it here.

    /** The referrer; null while the roots are added. */
    private @Nullable Found referrer;

    /**
     * Whether the path to the references has a transient field. They are then <i>optional</i>: an object that cannot be
     * captured is skipped.
     */
    private boolean referrerIsOptional;

    /** Whether the references are also skipped if they {@linkplain CaptureLayouts#isService are services}. */
    private boolean referrerLeavesServices;

    /** Whether the fields that are {@linkplain FieldsCodec#isUnsaved only rolled back} are left out. */
    private boolean omitsUnsaved;

    private List<Object> optionalViews = Collections.emptyList();

    record Found(
            Object object,
            ObjectPath place,
            CaptureLayout layout,
            @Nullable Found referrer,
            byte verdictNumber, // With a reference, an instance would be larger.
            boolean optional,
            boolean leavesServices) {
        private static final Verdict[] VERDICTS = Verdict.values();

        Verdict verdict() {
            return VERDICTS[verdictNumber];
        }
    }

    /**
     * Begins a traversal.
     *
     * @param seen the objects that are already saved; newly saved objects are added
     * @param failsIfUncapturable whether to fail if an object cannot be captured
     */
    public Capture(CaptureLayouts layouts, Set<Object> seen, boolean failsIfUncapturable) {
        this.layouts = layouts;
        this.seen = seen;
        this.failsIfUncapturable = failsIfUncapturable;
    }

    /** Has the traversal follow the {@link Declarations}, given the object from which a scope has read the root. */
    public Capture asking(LogScope scope, @Nullable Object rootHolder) {
        asking = scope;
        holder = rootHolder;
        return this;
    }

    /** Adds the receiver as a root. Its fields are copied even if its type normally needs no copy, such as an enum. */
    public void root(Object self) {
        isRootDurable = InstanceLock.isDurable(self);
        enqueue(self, self.getClass(), layouts.ofReceiver(self.getClass()));
    }

    /**
     * Adds an object that a call has read, as if it were the receiver. A rejection names its path from the receiver.
     */
    public void reached(Object object, @Nullable Object receiver) {
        reachedFrom = receiver;
        root(object);
    }

    /**
     * Has the traversal copy only the data that it can restore, and ask only about {@linkplain
     * CaptureLayouts#isAmbiguous ambiguous} objects. Precedes the root.
     */
    public Capture optional() {
        isOptional = true;
        referrerIsOptional = true;
        referrerLeavesServices = true;
        return this;
    }

    /** Sets whether the traversal leaves out the transient fields that no store has. */
    public Capture omittingUnsaved(boolean omits) {
        omitsUnsaved = omits;
        return this;
    }

    /** Adds an argument as a root. */
    public void root(@Nullable Object object, String name) {
        if (object != null) {
            enqueue(object, name, layouts.of(object.getClass()));
        }
    }

    /**
     * Runs the traversal, and returns the snapshot.
     *
     * @throws StateCaptureException if an object cannot be captured and {@code failsIfUncapturable} is set
     */
    public GraphSnapshot finish() {
        boolean completed = false;
        try {
            for (Found each = pending.poll(); each != null; each = pending.poll()) {
                for (Codec<?, ?> codec : each.layout().parts()) {
                    save(codec, each);
                }
            }
            if (failsIfUncapturable && !unsaved.isEmpty()) {
                throw new CaptureRejection(saved, layouts).of(unsaved, reachedFrom);
            }
            completed = true;
            GraphSnapshot snapshot = new GraphSnapshot(saved, unsaved, added.size() - unsaved.size());
            snapshot.owned = owned;
            return snapshot;
        } finally {
            if (!completed) {
                added.forEach(seen::remove);
            }
        }
    }

    /** Reports the largest copied collection if it is large, or else the whole copy if that is. */
    public void reportIfLarge(Site site, @Nullable Object receiver) {
        if (largest != null) {
            LargeCopies.report(site, largest, receiver, this::remedy);
        } else if (Math.max(added.size(), elements) >= LargeCopies.LARGE) {
            LargeCopies.report(
                    site,
                    LargeCopies.of(
                            saved, receiver, (int) Math.min(Integer.MAX_VALUE, Math.max(added.size(), elements))),
                    receiver,
                    this::remedy);
        }
    }

    private String remedy() {
        SavedContents<?, ?> large = saved.get(saved.size() / 2);
        for (SavedContents<?, ?> each : saved) {
            large = largest != null && each.object() == largest.object() ? each : large;
        }
        return CopyCause.remedy(saved, large, layouts);
    }

    @SuppressWarnings("unchecked")
    private <T, S> void save(Codec<T, S> codec, Found found) {
        T object = (T) found.object();
        boolean isTransient = codec instanceof FieldsCodec fields && fields.isTransient();
        boolean isUnsaved = codec instanceof FieldsCodec fields && fields.isUnsaved();
        if ((isUnsaved && omitsUnsaved)
                || (isTransient && Libraries.isResource(object) && !layouts.isOfApplication(object.getClass()))) {
            return;
        }
        S contents;
        try {
            contents = read(codec, object);
        } catch (Exception | LinkageError failure) {
            String reason = "reading " + object.getClass().getName() + " threw " + failure;
            if (!found.optional()) {
                addUnsaved(new Unsaved(object, found.place(), reason, failure));
            }
            return;
        } catch (Error fatal) {
            throw fatal;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
        saved.add(new SavedContents<>(codec, object, contents, found.place()));

        int size = LargeCopies.size(object);
        // Other collections keep their elements in further objects.
        elements += size > 0 && TypeRules.isJdk(object.getClass()) ? size : 0;
        if (size >= LargeCopies.LARGE && size > (largest == null ? 0 : largest.elements())) {
            largest = new LargeCopies.Copy(object, found.place(), size);
        }
        referrer = found;
        referrerIsOptional = found.optional() || isTransient;
        // The thread-safe objects within a library's object belong to its data.
        referrerLeavesServices =
                isUnsaved || (found.leavesServices() && layouts.originOf(object.getClass()) != Origin.LIBRARY);
        codec.references(contents, this);
    }

    /** Tries again if another thread changes a collection at this moment, under a lock that only its owner knows. */
    private static <T, S> S read(Codec<T, S> codec, T object) throws Throwable {
        for (int tries = 1; ; tries++) {
            try {
                return codec.read(object);
            } catch (ConcurrentModificationException changing) {
                if (tries == MAX_READS) {
                    throw changing;
                }
                Thread.yield();
            }
        }
    }

    @Override
    public void field(@Nullable Object target, String name) {
        if (target != null) {
            enqueue(target, name, layouts.of(target.getClass()));
        }
    }

    // A shared object needs no copy. The next two methods test that before they allocate a step for enqueue().

    @Override
    public void element(@Nullable Object target, int index) {
        if (target != null) {
            CaptureLayout layout = layouts.of(target.getClass());
            if (!layout.isShared()) {
                enqueue(target, index, layout);
            }
        }
    }

    @Override
    public void entry(@Nullable Object key, @Nullable Object value) {
        if (key != null) {
            CaptureLayout layout = layouts.of(key.getClass());
            if (!layout.isShared()) {
                enqueue(key, new ObjectPath.Key(key), layout);
            }
        }
        if (value != null) {
            CaptureLayout layout = layouts.of(value.getClass());
            if (!layout.isShared()) {
                enqueue(value, new ObjectPath.Value(key), layout);
            }
        }
    }

    /** Queues an object unless it needs no copy. {@code step} is the last step of its {@link ObjectPath}. */
    @SuppressWarnings("EnumOrdinal") // Found.verdict() reverses it.
    private void enqueue(Object target, Object step, CaptureLayout layout) {
        if (layout.isShared()
                || (isRootDurable && !(target instanceof Tracked) && Host.isComponent(target))
                || (referrerLeavesServices && layouts.isService(target))
                || (isInCacheOfLibrary() && ThreadSafety.isThreadSafe(target))) {
            return;
        }
        // A JVM would copy an object that only lacks metadata, so it is neither skipped nor merely reported.
        boolean mayLackMetadata = SourceProbe.IN_NATIVE_IMAGE && layout.refusal() != null;
        if (mayLackMetadata && !(referrerIsOptional && Libraries.isResource(target))) {
            ImageTypes.checkPart(target);
        }
        if (referrerIsOptional && (layout.refusal() != null || isEntrySet(target) || Libraries.isResource(target))) {
            return;
        }
        Verdict verdict = layout.refusal() != null || seen.contains(target) ? Verdict.OPEN : verdictOn(target);
        if (verdict != Verdict.SERVICE && seen.add(target)) {
            added.add(target);
            if (asking != null) {
                ReadLog.copying(target, asking.log);
            }
            if (referrerLeavesServices && PartLayout.of(target).mayWriteElsewhere()) {
                noteView(target);
            }
            ObjectPath at = new ObjectPath(referrer == null ? null : referrer.place(), step);
            if (verdict == Verdict.OWNED) {
                addOwned(target);
            }
            if (layout.refusal() == null) {
                pending.add(new Found(
                        target,
                        at,
                        layout,
                        referrer,
                        (byte) verdict.ordinal(),
                        referrerIsOptional,
                        referrerLeavesServices));
            } else {
                String reason = "it is a " + target.getClass().getName() + ", " + layout.refusal();
                addUnsaved(new Unsaved(target, at, reason, null));
            }
        }
    }

    /**
     * Returns whether the referrer is a library's object in a field that the library does not serialize. A concurrent
     * map in there, such as a table of interned names, is shared with other threads, and is left alone like a service.
     */
    private boolean isInCacheOfLibrary() {
        Found owner = referrer == null || !referrer.leavesServices() ? null : referrer.referrer();
        return owner != null
                && !referrerLeavesServices
                && layouts.originOf(owner.object().getClass()) == Origin.LIBRARY;
    }

    private Verdict verdictOn(Object target) {
        boolean isInOwned = referrer != null && referrer.verdict() == Verdict.OWNED;
        if (referrerLeavesServices && layouts.isAmbiguous(target)) {
            return asking != null && Declarations.isDeclaredAsData(target, referrer, holder, asking)
                    ? Verdict.OWNED
                    : Verdict.SERVICE;
        } else if (asking == null || isOptional) {
            return isInOwned ? Verdict.OWNED : Verdict.OPEN;
        }
        return Declarations.of(target, referrer, holder, asking);
    }

    private void noteView(Object view) {
        if (optionalViews.isEmpty()) {
            optionalViews = new ArrayList<>(1);
        }
        optionalViews.add(view);
    }

    /** Returns the copied buffers and wrappers that are not known to be state, but may write to a part of it. */
    public List<Object> optionalViews() {
        return optionalViews;
    }

    private void addUnsaved(Unsaved part) {
        unsaved = unsaved.isEmpty() ? new ArrayList<>() : unsaved;
        unsaved.add(part);
    }

    private void addOwned(Object object) {
        if (referrer == null) {
            owned = seen; // It contains all that the root leads to.
        } else {
            owned = owned == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : owned;
            owned.add(object);
        }
    }

    /**
     * Returns whether an object is the entry set of a JDK map. Libraries cache this view next to its map. The view need
     * not be captured, because it is harmless that restoring the map replaces its entries.
     */
    private static boolean isEntrySet(Object object) {
        return TypeRules.isJdk(object.getClass()) && object.getClass().getName().contains("EntrySet");
    }
}
