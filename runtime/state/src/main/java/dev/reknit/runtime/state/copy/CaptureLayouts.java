package dev.reknit.runtime.state.copy;

import dev.reknit.OwnsState;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.codecs.CacheCodec;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.FieldsCodec;
import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.ImageTypes;
import dev.reknit.runtime.state.codecs.JdkCodecs;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.ThreadSafety;
import dev.reknit.runtime.state.codecs.TrackedFields;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.fields.Ephemerals;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes and caches how each class is copied for a rollback: its {@link CaptureLayout}. Fields are accessed with the
 * rights of one woven class. Thread-safe.
 */
public final class CaptureLayouts {
    private static final MethodHandles.Lookup OWN = MethodHandles.lookup();
    private static final String RUNTIME = "dev.reknit.runtime.";

    private final MethodHandles.Lookup woven;

    private final ClassValue<CaptureLayout> reachedLayouts = cache(this::layoutByRules);
    private final ClassValue<CaptureLayout> receiverLayouts = cache(this::layoutOfFields);
    private final ClassValue<Origin> origins = cache(this::findOrigin);
    private final ClassValue<Boolean> resources = cache(CaptureLayouts::isResource);

    /** Whose class an object has, for {@link Declarations}. */
    enum Origin {
        APPLICATION,
        /** Also the caches and lazy values that are rolled back like the JDK's containers. */
        JDK,
        METER,
        /** A proxy or a mock. */
        GENERATED,
        /** An application's subclass of a library's class. */
        SUBCLASS,
        /** A library's collection, map, entry or record. Its contents are the application's. */
        CONTAINER,
        LIBRARY;

        /** Returns false for the containers, which only pass on the declaration of the field that holds them. */
        boolean hasOwnFields() {
            return this != JDK && this != CONTAINER;
        }
    }

    /**
     * Creates an empty cache.
     *
     * @param woven the lookup of the woven class, for modules that are not open to this one
     */
    public CaptureLayouts(MethodHandles.Lookup woven) {
        this.woven = woven;
    }

    private static <V> ClassValue<V> cache(Function<Class<?>, V> how) {
        return new ClassCache<>() {
            @Override
            protected V computeValue(Class<?> type) {
                return how.apply(type);
            }
        };
    }

    /** Returns the layout for an object that the traversal has reached. */
    public CaptureLayout of(Class<?> type) {
        return reachedLayouts.get(type);
    }

    /**
     * Returns the layout for the receiver of a call, whose fields are copied even if its type normally needs no copy.
     */
    CaptureLayout ofReceiver(Class<?> type) {
        return receiverLayouts.get(type);
    }

    Origin originOf(Class<?> type) {
        return origins.get(type);
    }

    /**
     * Returns whether a transient field that holds an object is left alone: the object is a resource, a lock, a bean,
     * an ephemeral object, or a library's thread-safe one that is not {@linkplain #isAmbiguous ambiguous}.
     */
    public boolean isService(@Nullable Object object) {
        if (object == null) {
            return false;
        }
        Origin origin = originOf(object.getClass());
        return resources.get(object.getClass())
                || origin == Origin.METER
                || (origin != Origin.JDK && !(object instanceof Tracked) && Host.isComponent(object))
                || (isThreadSafeOfLibrary(object, origin) && !mayHoldData(object, origin));
    }

    /**
     * Returns whether an object needs a declaration even in a transient field. A memoizing supplier, for example, may
     * hold a total that a rollback must reset, or a connection that it must keep.
     */
    boolean isAmbiguous(Object object) {
        Origin origin = originOf(object.getClass());
        return mayHoldData(object, origin) && isThreadSafeOfLibrary(object, origin);
    }

    private static boolean isThreadSafeOfLibrary(Object object, Origin origin) {
        return origin != Origin.JDK && origin != Origin.APPLICATION && ThreadSafety.isThreadSafe(object);
    }

    private static boolean mayHoldData(Object object, Origin origin) {
        return origin == Origin.CONTAINER
                || ((origin == Origin.LIBRARY || origin == Origin.SUBCLASS)
                        && ThreadSafety.isGeneric(object.getClass()));
    }

    private static boolean isResource(Class<?> type) {
        boolean isContainer = Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
        boolean isActive = Stream.of(
                        AutoCloseable.class,
                        Executor.class,
                        Future.class,
                        Thread.class,
                        Timer.class,
                        Process.class,
                        Semaphore.class,
                        CountDownLatch.class,
                        ThreadLocal.class)
                .anyMatch(each -> each.isAssignableFrom(type));
        return (isActive && !isContainer)
                || type.getName().startsWith("java.util.concurrent.locks.")
                || (!TypeRules.isJdk(type) && Ephemerals.includes(type));
    }

    private Origin findOrigin(Class<?> type) {
        if (type.isArray()
                || TypeRules.isJdk(type)
                || TrackedCollection.class.isAssignableFrom(type)
                || CacheCodec.isInPackage(type)
                || (type.getName().startsWith("kotlin.") && type.getName().endsWith("LazyImpl"))) {
            return Origin.JDK;
        } else if (Libraries.hasLibraryState(type) && ThreadSafety.isMeter(type)) {
            return Origin.METER;
        } else if (GeneratedClasses.bean(type) != type) {
            return Origin.GENERATED;
        } else if (isOfApplication(type) || Libraries.isNamed(type)) {
            Origin parent = originOf(type.getSuperclass());
            boolean isOwn = parent == Origin.JDK || parent == Origin.APPLICATION || Libraries.isNamed(type);
            return isOwn ? Origin.APPLICATION : Origin.SUBCLASS;
        }
        boolean isContainer = type.isRecord()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || Map.Entry.class.isAssignableFrom(type);
        return isContainer ? Origin.CONTAINER : Origin.LIBRARY;
    }

    private CaptureLayout layoutByRules(Class<?> type) {
        if (type.isArray()) {
            return new CaptureLayout(List.of(JdkCodecs.array(type)), null);
        }
        // Neither is copied: an enum constant is global state, like a static field, and a hidden class is a lambda.
        if (Enum.class.isAssignableFrom(type) || type.isHidden()) {
            return CaptureLayout.SHARED;
        }
        if (TrackedCollection.class.isAssignableFrom(type)) {
            return CaptureLayout.SHARED;
        }
        TypeRules.Rule rule = TypeRules.find(type);
        if (rule == null) {
            return ofReceiver(type); // Without a rule, it is copied field by field, as a receiver is.
        }
        return switch (rule.kind()) {
            case SHARED, UNKNOWN -> CaptureLayout.SHARED;
            case REFUSED -> CaptureLayout.refused(rule.reason());
            case CAPTURED -> new CaptureLayout(List.of(rule.codec()), null);
        };
    }

    /** Returns the layout of an application class: its fields, and the contents of the JDK class that it extends. */
    private CaptureLayout layoutOfFields(Class<?> type) {
        String refusal = SourceProbe.IN_NATIVE_IMAGE ? ImageTypes.refusal(type) : null;
        if (refusal != null) {
            return CaptureLayout.refused(refusal);
        }
        try {
            return CacheCodec.covers(type) ? new CaptureLayout(List.of(new CacheCodec()), null) : collectCodecs(type);
        } catch (LinkageError missing) {
            return CaptureLayout.refused("whose fields cannot be read: " + missing);
        }
    }

    /**
     * Collects the codecs for each class of the hierarchy, from the type up to its first JDK superclass, whose layout
     * is added last. Fields that woven code logs need no copy, unless an unwoven subclass could write them without a
     * barrier.
     */
    private CaptureLayout collectCodecs(Class<?> type) {
        List<Codec<?, ?>> codecs = new ArrayList<>();
        Class<?> each = type;
        boolean hasUnwovenSubclass = false;
        for (; each != null && !TypeRules.isJdk(each); each = each.getSuperclass()) {
            TrackedFields logged = TrackedFields.of(each);
            boolean isExtendedByUnwoven = hasUnwovenSubclass; // A final copy, for the lambda.
            List<Field> fields = ClassFields.declaredBy(each).stream()
                    .filter(field -> FollowedFields.isState(field) && !logged.logs(field, isExtendedByUnwoven))
                    .toList();
            hasUnwovenSubclass |= !logged.woven();
            List<Field> transients = new ArrayList<>(0);
            List<Field> unsaved = new ArrayList<>(0);
            // The transient fields of Reknit's own classes, such as tracked collections, are their bookkeeping.
            for (Field field : each.getName().startsWith(RUNTIME) ? List.<Field>of() : ClassFields.declaredBy(each)) {
                FieldRole role = Libraries.role(field, type);
                if (role.isRolledBack() && role != FieldRole.PLAIN && !logged.logs(field, isExtendedByUnwoven)) {
                    if (!role.isOnlyRolledBack() && !isOfApplication(each)) {
                        transients.add(field);
                    } else if (logged.isOpen(field) || isExtendedByUnwoven) { // Barriers log the others.
                        (field.isAnnotationPresent(OwnsState.class) ? transients : unsaved).add(field);
                    }
                }
            }
            try {
                if (!fields.isEmpty()) {
                    codecs.add(FieldsCodec.of(lookupIn(each), fields, /* isTransient= */ false));
                }
                if (!transients.isEmpty()) {
                    codecs.add(FieldsCodec.of(lookupIn(each), transients, /* isTransient= */ true));
                }
                if (!unsaved.isEmpty()) {
                    codecs.add(FieldsCodec.ofUnsaved(lookupIn(each), unsaved, this::isService));
                }
            } catch (IllegalAccessException closed) {
                return CaptureLayout.refused(closedTo(each));
            }
        }
        Class<?> jdkClass = each;
        if (jdkClass != null) {
            CaptureLayout base = of(jdkClass);
            if (base.refusal() != null) {
                return jdkClass == type
                        ? base
                        : CaptureLayout.refused("a " + jdkClass.getName() + ", " + base.refusal());
            }
            codecs.addAll(base.parts());
        }
        return new CaptureLayout(List.copyOf(codecs), null);
    }

    /** Returns whether the user can annotate the fields of a class. */
    boolean isOfApplication(Class<?> type) {
        return !Libraries.isLibrary(type) || Libraries.isCompiledWith(type, woven.lookupClass());
    }

    private MethodHandles.Lookup lookupIn(Class<?> type) throws IllegalAccessException {
        OpenPackages.share(type);
        try {
            return MethodHandles.privateLookupIn(type, OWN);
        } catch (IllegalAccessException closed) {
            return MethodHandles.privateLookupIn(type, woven);
        }
    }

    private static String closedTo(Class<?> type) {
        return "whose package is not open; " + OpenPackages.cure(type);
    }
}
