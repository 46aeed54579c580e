package dev.reknit.runtime.state.copy;

import dev.reknit.Checkpointed;
import dev.reknit.OwnsState;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.TransientLog;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.ThreadSafety;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.copy.CaptureLayouts.Origin;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an object that a call is about to copy is data or a service. A rate limiter and a concurrent multiset
 * look alike, so a {@linkplain ThreadSafety thread-safe} object of a library rejects the call, unless a field that
 * leads to it is declared. The unwoven beans of a container are services without a declaration, and so are meters
 * that no durable object saves. Thread-safe.
 */
public final class Declarations {
    private static final String AUTOWIRED = "org.springframework.beans.factory.annotation.Autowired";

    private static final ClassValue<Holder> HOLDERS = new ClassCache<>() {
        @Override
        protected Holder computeValue(Class<?> type) {
            return Holder.of(type);
        }
    };

    /** The verdict on an object. From {@code DECLARED} on, it also holds for the objects that it leads to. */
    enum Verdict {
        /** Not copied. */
        SERVICE,
        /** Copied; the objects that it refers to are examined in turn. */
        OPEN,
        /** A library's object, or a part of one. Only the outermost object needs a declaration. */
        INTERNAL,
        /** In an object whose class owns its state, or in one of a named library. */
        DECLARED,
        /** In a field that is declared as data. */
        OWNED,
        /** In a durable object, which owns all that it saves. */
        DURABLE
    }

    /**
     * The declarations of a class.
     *
     * @param verdict the least verdict on the objects in its fields
     * @param fields the instance fields of reference types
     */
    private record Holder(Verdict verdict, List<Field> fields, List<Field> owned, List<Field> injected) {
        static Holder of(Class<?> type) {
            Holder holder = new Holder(
                    type.isAnnotationPresent(Checkpointed.class)
                            ? Verdict.DURABLE
                            : type.isAnnotationPresent(OwnsState.class) || Libraries.isNamed(type)
                                    ? Verdict.DECLARED
                                    : Verdict.OPEN,
                    new ArrayList<>(),
                    new ArrayList<>(0),
                    new ArrayList<>(0));
            boolean hasFields = !type.isArray() && !TrackedCollection.class.isAssignableFrom(type);
            for (Class<?> each = type; hasFields && !TypeRules.isJdk(each); each = each.getSuperclass()) {
                for (Field field : Libraries.referenceFields(each)) {
                    holder.add(field);
                }
            }
            return holder;
        }

        private void add(Field field) {
            fields.add(field);
            for (Annotation each : field.getDeclaredAnnotations()) {
                if (each instanceof OwnsState) {
                    owned.add(field);
                } else if (each.annotationType().getName().equals(AUTOWIRED)) {
                    injected.add(field);
                }
            }
        }
    }

    private Declarations() {}

    /** Returns whether an object is in a field of a holder that has {@link OwnsState}. */
    public static boolean isOwned(Object object, Object holder) {
        return find(HOLDERS.get(holder.getClass()).owned, holder, object) != null;
    }

    /** Returns whether the class of an object, or one of its fields, has {@link OwnsState}. */
    public static boolean ownsAny(@Nullable Object object) {
        return object != null
                && (object.getClass().isAnnotationPresent(OwnsState.class)
                        || !HOLDERS.get(object.getClass()).owned.isEmpty());
    }

    /**
     * Returns whether an object that a call has read needs no copy.
     *
     * @throws StateCaptureException if it needs a declaration
     */
    public static boolean isService(Object object, @Nullable Object holder, LogScope scope) {
        return of(object, null, holder, scope) == Verdict.SERVICE;
    }

    /**
     * Returns the verdict on an object of a copy.
     *
     * @param referrer the object of the same copy that refers to it; null for the root
     * @param rootHolder the object from which the call has read the root; null if it is unknown
     */
    static Verdict of(Object object, Capture.@Nullable Found referrer, @Nullable Object rootHolder, LogScope scope) {
        Object holder = referrer == null ? rootHolder : referrer.object();
        Verdict around = referrer == null ? max(ofCall(scope), within(holder)) : referrer.verdict();
        if (holder != null && around != Verdict.INTERNAL && isOwned(object, holder)) {
            return Verdict.OWNED;
        }
        Origin origin = scope.layouts().originOf(object.getClass());
        if (origin == Origin.METER && around != Verdict.DURABLE) {
            return Verdict.SERVICE;
        } else if (origin == Origin.METER && !scope.log.newObjects.mayBeReplayed()) { // A logged command must not fail.
            if (rootHolder instanceof Marked && within(rootHolder) != Verdict.DURABLE) {
                return Verdict.SERVICE; // A durable call has read it from an object that is not saved.
            }
            return isDeclaredAsData(object, referrer, rootHolder, scope) ? Verdict.OWNED : around;
        } else if (around.compareTo(Verdict.DECLARED) >= 0 || origin == Origin.JDK) {
            return around;
        } else if (origin == Origin.APPLICATION || object == scope.actsFor()) {
            return within(object);
        } else if (!(object instanceof Tracked) && isBean(object, holder)) {
            return Verdict.SERVICE;
        } else if (around == Verdict.OPEN && origin != Origin.GENERATED && ThreadSafety.isThreadSafe(object)) {
            return ofThreadSafe(object, referrer, rootHolder, scope);
        }
        return origin == Origin.LIBRARY ? Verdict.INTERNAL : origin == Origin.CONTAINER ? around : within(object);
    }

    private static Verdict ofCall(LogScope scope) {
        return scope.log.newObjects.mayBeReplayed() ? Verdict.DURABLE : within(scope.actsFor());
    }

    /** Returns the verdict that an object passes on to its contents. A marked object is saved, or a library's. */
    private static Verdict within(@Nullable Object holder) {
        if (holder instanceof Marked marked && marked.reknit$mark() != 0) {
            return Verdict.DURABLE;
        }
        return holder == null
                ? Verdict.OPEN
                : InstanceLock.isDurable(holder) ? Verdict.DURABLE : HOLDERS.get(holder.getClass()).verdict;
    }

    private static Verdict max(Verdict one, Verdict other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private static boolean isBean(Object object, @Nullable Object holder) {
        return Host.isComponent(object)
                || (holder != null && find(HOLDERS.get(holder.getClass()).injected, holder, object) != null);
    }

    /** Follows the holders of a thread-safe object back to a receiver, and obeys the first declaration. */
    private static Verdict ofThreadSafe(
            Object object, Capture.@Nullable Found referrer, @Nullable Object rootHolder, LogScope scope) {
        List<Object> path = knownPath(object, referrer, rootHolder);
        int known = path.size();
        Field nearest = null;
        for (int i = 1; i < path.size() || (i == known && addHolders(path, scope)); i++) {
            Object holder = path.get(i);
            Field field = find(HOLDERS.get(holder.getClass()).fields, holder, path.get(i - 1));
            if (field != null && field.isAnnotationPresent(OwnsState.class)) {
                return Verdict.OWNED;
            } else if (within(holder) != Verdict.OPEN) {
                return within(holder);
            } else if (field != null
                    && scope.layouts().originOf(holder.getClass()).hasOwnFields()) {
                Class<?> declarer = field.getDeclaringClass();
                if (!scope.layouts().isOfApplication(declarer) || GeneratedClasses.bean(declarer) != declarer) {
                    return Verdict.INTERNAL;
                } else if (DeclaredField.role(field) == FieldRole.TRANSIENT) {
                    return Verdict.SERVICE;
                }
                nearest = nearest == null ? field : nearest;
            }
        }
        // No receiver leads to the participants of an atomic call, or to an argument from an enclosing call.
        boolean isInReceiver = path.size() > known || path.get(known - 1) == scope.actsFor();
        if (!isInReceiver && (scope.log.transaction() != null || scope.isCopiedByAnyEnclosing(object))) {
            return Verdict.INTERNAL;
        } else if (nearest != null || scope.restoresArguments()) {
            throw question(object, nearest);
        }
        return rootHolder instanceof TrackedCollection ? Verdict.SERVICE : Verdict.INTERNAL;
    }

    /**
     * Asks about an object that even a durable object does not own without a declaration: a meter, or an ambiguous
     * object behind a transient field. Returns false if there is no field of the application to declare, or if the
     * meter is not saved.
     *
     * @throws StateCaptureException if there is one, and it is not declared
     */
    static boolean isDeclaredAsData(
            Object object, Capture.@Nullable Found referrer, @Nullable Object rootHolder, LogScope scope) {
        List<Object> path = knownPath(object, referrer, rootHolder);
        int known = path.size();
        Field nearest = null;
        for (int i = 1; i < path.size() || (i == known && addHolders(path, scope)); i++) {
            Object holder = path.get(i);
            Field field = find(HOLDERS.get(holder.getClass()).fields, holder, path.get(i - 1));
            if (holder.getClass().isAnnotationPresent(OwnsState.class) || isOwned(path.get(i - 1), holder)) {
                return true;
            } else if (field != null
                    && scope.layouts().originOf(holder.getClass()).hasOwnFields()) {
                if (!scope.layouts().isOfApplication(field.getDeclaringClass()) || isBean(path.get(i - 1), holder)) {
                    return false;
                }
                nearest = nearest == null ? field : nearest;
            }
        }
        if (nearest != null
                && (scope.layouts().originOf(object.getClass()) != Origin.METER
                        || path.stream().anyMatch(each -> within(each) == Verdict.DURABLE))) {
            throw question(object, nearest);
        }
        return false;
    }

    /** Returns an object and its holders, as far as a copy knows them. */
    private static List<Object> knownPath(
            Object object, Capture.@Nullable Found referrer, @Nullable Object rootHolder) {
        List<Object> path = new ArrayList<>(List.of(object));
        for (Capture.Found each = referrer; each != null; each = each.referrer()) {
            path.add(each.object());
        }
        if (rootHolder != null) {
            path.add(rootHolder);
        }
        return path;
    }

    /** Extends a path to the receiver of an open call. Returns false if none leads to its last object. */
    private static boolean addHolders(List<Object> path, LogScope scope) {
        Object last = path.getLast();
        boolean isSought = last != scope.actsFor()
                && !(last instanceof TrackedCollection
                        && last instanceof Marked marked
                        && NewObjects.isTemporary(marked, scope.log));
        for (int depth = scope.depth; isSought && depth >= 0; depth--) {
            Object receiver = scope.log.scope(depth).actsFor();
            Field direct = receiver == null ? null : find(HOLDERS.get(receiver.getClass()).fields, receiver, last);
            if (receiver != null && direct != null && DeclaredField.role(direct).isOnlyRolledBack()) {
                return path.add(receiver); // The search follows no transient field.
            } else if (receiver != null
                    && !TransientLog.isUnsaved(last)
                    && path.addAll(PathSearch.holdersOf(last, receiver))) {
                return true;
            }
        }
        return false;
    }

    private static StateCaptureException question(Object object, @Nullable Field field) {
        String type = object.getClass().getName();
        String message = field == null
                ? "An argument leads to a thread-safe " + type
                        + ". If that is data of this call alone, annotate the method's class with @OwnsState."
                        + " If it is a service, add this line to reknit.properties:\nreknit/ephemeral = " + type
                : field.getDeclaringClass().getName() + "." + field.getName() + " leads to a thread-safe " + type + "; "
                        + CapturableTypes.SERVICE_OR_DATA;
        return new StateCaptureException(message, null);
    }

    /** Returns the one of some fields of a holder that refers to a value; null if none does. */
    private static @Nullable Field find(List<Field> fields, Object holder, Object value) {
        for (int i = 0; i < fields.size(); i++) {
            if (Libraries.valueOf(fields.get(i), holder) == value) {
                return fields.get(i);
            }
        }
        return null;
    }
}
