package dev.reknit.runtime.state.threads;

import static dev.reknit.runtime.state.threads.ThreadTraits.MAX_OF_CLASS;
import static dev.reknit.runtime.state.threads.ThreadTraits.MAX_OPERANDS;
import static dev.reknit.runtime.state.threads.ThreadTraits.MAX_SEARCH_WORK;

import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.StoredViews;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.codecs.CacheCodec;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.codecs.ThreadSafety;
import dev.reknit.runtime.state.codecs.TrackedFields;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.codecs.ValueCodec;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watched objects and logged arrays that code without barriers may have written through references that it
 * has kept, such as a stored method reference or a static field. It follows all fields of that code's operands, and the
 * static fields of their classes. The logged fields of woven objects are not followed, since barriers see their uses.
 */
final class AliasSearch {

    private static final ClassValue<List<Field>> FIELDS = new ClassCache<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            boolean isWoven = ThreadTraits.hasUseBarriers(type);
            if (isRuntime(type)
                    || (isWoven && type.isHidden())
                    || ThreadSafety.isMeter(type)
                    || CacheCodec.covers(type)
                    || TypeRules.find(type) != null) {
                return fields;
            }
            for (Field field : TypeRules.fieldsOutsideJdk(type)) {
                boolean isHidden = isWoven
                        && (Modifier.isStatic(field.getModifiers())
                                || (Tracked.class.isAssignableFrom(type)
                                        && (Modifier.isPrivate(field.getModifiers())
                                                || !TrackedFields.of(field.getDeclaringClass())
                                                        .isOpen(field))));
                if (!isHidden && FollowedFields.mayLeadToPart(field) && field.trySetAccessible()) {
                    fields.add(field);
                }
            }
            return fields;
        }
    };

    private final CallUses uses;
    private final List<Object> operands = new ArrayList<>(0);
    private @Nullable Set<Object> reached;
    private int work;
    private boolean hasSkipped;

    /** The class of the last operand that was left out, until the next search; otherwise null. */
    private @Nullable Class<?> skippedClass;

    /** The number of operands that may still be noted beyond {@link ThreadTraits#MAX_OF_CLASS}. */
    private int extraOperands;

    AliasSearch(CallUses uses) {
        this.uses = uses;
    }

    private static boolean isRuntime(Class<?> type) {
        return type.getPackageName().equals(UndoLog.class.getPackageName() + ".collections");
    }

    /** Notes that the call has read an object. Unless it uses that object directly, it may wrap it in an operand. */
    void read(WatchedObject object) {
        object.indirectReads++;
        extraOperands++;
    }

    /** Notes an object from which the call may read at any time. */
    void readWithoutBarrier(WatchedObject object) {
        object.indirectReads = Integer.MAX_VALUE / 2;
        extraOperands = Math.max(extraOperands, MAX_OPERANDS / 2);
    }

    void usedDirectly(WatchedObject object) {
        if (object.indirectReads > 0) {
            object.indirectReads--;
            extraOperands = Math.max(0, extraOperands - 1);
        }
    }

    /** Notes an operand, or the class of a static method. */
    void add(Object operand) {
        if (operand instanceof String || skips(operand)) {
            return;
        }
        int ofClass = 0;
        for (int i = operands.size() - 1; i >= 0; i--) {
            Object each = operands.get(i);
            if (each == operand) {
                return;
            }
            ofClass += each.getClass() == operand.getClass() ? 1 : 0;
        }
        if (ofClass >= MAX_OF_CLASS
                && !(operand instanceof Class)
                && !operand.getClass().isHidden()) {
            if (extraOperands == 0) {
                hasSkipped = true;
                skippedClass = operand.getClass();
                return;
            }
            extraOperands--;
        }
        if (operands.size() == MAX_OPERANDS) {
            Set<Object> _ = reached();
        }
        operands.add(operand);
    }

    /** Returns true if {@link #add} is known to ignore an operand. */
    boolean skips(Object operand) {
        return (operand.getClass() == skippedClass && extraOperands == 0) || isExhausted();
    }

    /** Searches from the operands that were added since the last search, and returns the results of all searches. */
    Set<Object> reached() {
        if (reached == null) {
            reached = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        Set<Object> found = reached;
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        UndoLog paused = UndoLog.pause();
        try {
            for (Object each : operands) {
                WatchedObject root = uses.find(each);
                if (root == null || root.group == null) {
                    search(each, Set.of(), seen, found);
                } else {
                    search(each, new HashSet<>(root.group), Collections.newSetFromMap(new IdentityHashMap<>()), found);
                }
            }
        } finally {
            UndoLog.resume(paused);
        }
        skippedClass = null;
        operands.clear();
        return found;
    }

    /** @param inWindow the objects whose changes by this operand a window has seen */
    private void search(Object operand, Set<WatchedObject> inWindow, Set<Object> seen, Set<Object> found) {
        Deque<Object> pending = new ArrayDeque<>(List.of(operand));
        for (Object next = pending.poll(); next != null && !isExhausted(); next = pending.poll()) {
            follow(next, target -> {
                work++;
                // Reading the static fields of a class that is merely referred to would initialize that class.
                if (target == null || target instanceof String || target instanceof Class || !seen.add(target)) {
                    return;
                }
                pending.add(target);
                WatchedObject watched = uses.find(target);
                if (watched != null && !inWindow.contains(watched) && !found.contains(watched.object)) {
                    uses.groupOf(watched).forEach(each -> found.add(each.object));
                } else if (uses.isLoggedArray(target)) {
                    found.add(target);
                }
            });
        }
    }

    /** Returns whether an operand or a reference was left out. */
    boolean isIncomplete() {
        return hasSkipped || isExhausted();
    }

    private boolean isExhausted() {
        return work > MAX_SEARCH_WORK;
    }

    private void follow(Object object, Consumer<@Nullable Object> edges) {
        try {
            Class<?> type = object instanceof Class<?> named ? named : object.getClass();
            hasSkipped |= SourceProbe.IN_NATIVE_IMAGE
                    && !ThreadTraits.hasUseBarriers(type)
                    && NativeImage.hidesFields(type)
                    && CapturableTypes.isData(type);
            if (object == type || !(TypeRules.isJdk(type) || type.isArray())) {
                followFields(object == type ? null : object, type, edges);
            }
            if (type.isHidden() && ThreadTraits.has(ThreadTraits.bitsOf(type), ThreadTraits.UNWOVEN_LAMBDA)) {
                followFields(null, type.getNestHost(), edges);
            }
            if (object instanceof Proxy) {
                edges.accept(Proxy.getInvocationHandler(object));
            } else if (object instanceof Buffer) {
                edges.accept(StoredViews.storage(object));
            } else if (TypeRules.isJdk(type) || object instanceof Object[] || object instanceof TrackedCollection) {
                for (Codec<?, ?> each : PartLayout.of(object).codecs()) {
                    SavedContents<?, ?> contents =
                            each instanceof ValueCodec ? null : SavedContents.read(each, object, false);
                    if (contents != null) {
                        contents.references(Codec.References.to(edges));
                    }
                }
            }
        } catch (IllegalAccessException | RuntimeException | LinkageError unreadable) {
            // The other objects are still searched.
        }
    }

    private static void followFields(@Nullable Object object, Class<?> type, Consumer<@Nullable Object> edges)
            throws IllegalAccessException {
        for (Field each : FIELDS.get(type)) {
            if (object != null || Modifier.isStatic(each.getModifiers())) {
                edges.accept(each.get(object));
            }
        }
    }

    void clear() {
        extraOperands = 0;
        if (reached != null || !operands.isEmpty()) {
            reached = null;
            operands.clear();
            work = 0;
            hasSkipped = false;
            skippedClass = null;
        }
    }
}
