package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.Checkpointed;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.DataLoss;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.format.StoredClasses;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.types.EnumSerializer;
import dev.reknit.runtime.encoding.types.Renames;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.MissingWeaving;
import dev.reknit.runtime.store.StoreException;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored objects that no durable class of the application would recover. A class that appears in a store for
 * the first time may be their class under a new name, and would then start empty. It is rejected if it
 * {@linkplain Renames#resembles resembles} their class; otherwise they are only reported. Thread-safe.
 */
public final class UnclaimedNames {
    /** Matches class names. A custom {@code name} in the annotation usually does not match. */
    private static final Pattern CLASS_NAME =
            Pattern.compile("([\\p{javaJavaIdentifierPart}]+\\.)*\\p{javaUpperCase}[\\p{javaJavaIdentifierPart}]*");

    private final Environment environment;
    private final Object store;
    private final StoredClasses contents;

    /** The current and former names of the classes that have passed the check. */
    private final Set<String> claimed = ConcurrentHashMap.newKeySet();

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** Creates the check of a store, which messages name by its {@code toString}. */
    public UnclaimedNames(Environment environment, Object store, StoredClasses contents) {
        this.environment = environment;
        this.store = store;
        this.contents = contents;
    }

    /**
     * Checks a class before an object of it is recovered.
     *
     * @throws StateRecoveryException if the class is new to the store and may have been renamed or moved, or
     *     if its key no longer selects a stored object
     */
    public void claim(DurableClass type) {
        if (claimed.contains(type.name())) {
            return;
        }
        Set<String> names = type.isOfRuntime() ? Set.of() : contents.names();
        if (!names.contains(type.name()) && Collections.disjoint(names, type.formerNames())) {
            for (String each : names) {
                boolean isClaimed = claimed.contains(each)
                        || each.startsWith("reknit.")
                        || isStoredAs(each, each, type)
                        || names.stream().anyMatch(successor -> isStoredAs(successor, each, type));
                if (!isClaimed) {
                    checkUnclaimed(each, type);
                }
            }
        }
        if (names.contains(type.name())) {
            checkKey(type);
            checkKeyConstants(type);
        }
        claimed.addAll(type.formerNames());
        claimed.add(type.name());
    }

    /** Rejects a class that has gained or lost its key, and so would not find its stored objects. */
    private void checkKey(DurableClass type) {
        Identity sample = contents.sample(type.name());
        boolean hasKey = type.key() != null;
        if (sample == null || (sample.key() != null) == hasKey) {
            return;
        }
        Descriptor stored = contents.describe(type.name());
        DataLoss loss = new DataLoss(type, environment);
        // Another class may share the stored name.
        if (stored != null && stored.name().equals(type.type().getName()) && !loss.isAccepted(type.name())) {
            throw new StateRecoveryException(
                    type.name() + " has " + (hasKey ? "gained a" : "lost its") + " @Key, so it would not find the"
                            + " stored " + sample + " in store " + store + ". Undo that change, and copy the data to"
                            + " a new class. " + loss.howToAccept(type.name()),
                    null);
        }
    }

    /** Rejects a renamed enum constant that is a stored key, since objects are found only by its current name. */
    private void checkKeyConstants(DurableClass type) {
        Class<?> keyType = type.key() == null ? null : DurableClass.keyType(type.type());
        if (keyType == null || !keyType.isEnum()) {
            return;
        }
        DataLoss loss = new DataLoss(type, environment);
        for (Field constant : keyType.getFields()) {
            for (String former : EnumSerializer.formerNames(constant)) {
                Identity stored = new Identity(type.name(), former);
                if (constant.isEnumConstant() && contents.mayHaveState(stored) && !loss.isAccepted(type.name())) {
                    throw new StateRecoveryException(
                            "The stored " + stored + " in store " + store + " would not be found, since its key is now"
                                    + " named " + constant.getName() + ", and @FormerNames does not apply to a @Key."
                                    + " Restore the former name. " + loss.howToAccept(type.name()),
                            null);
                }
            }
        }
    }

    /** Only the stored state knows the class of a custom name. */
    private void checkUnclaimed(String name, DurableClass newClass) {
        Descriptor stored = contents.describe(name);
        DataLoss loss = new DataLoss(newClass, environment);
        if (stored == null || isStoredAs(stored.name(), name, newClass) || loss.isAccepted(name)) {
            return;
        }
        if (Renames.resembles(newClass.type(), stored)) {
            boolean isClassKnown =
                    name.equals(stored.name()) || newClass.type().getName().equals(stored.name());
            throw new StateRecoveryException(
                    newClass.name() + " is new to store " + store + ", and resembles the stored " + name
                            + ", whose objects no class recovers. If it was renamed or moved, annotate it with"
                            + " @FormerNames("
                            + (isClassKnown ? '"' + name + '"' : "{\"" + name + "\", \"" + stored.name() + "\"}")
                            + "). " + loss.howToAccept(name),
                    null);
        }
        if (CLASS_NAME.matcher(name).matches() && reported.add(name)) {
            environment.publish(StoreCode.RECOVERY_CLASS_UNCLAIMED.at(store, name, newClass.name()));
        }
    }

    /**
     * Reports the stored classes that are not woven, so that their objects would start empty.
     *
     * @param loader the class loader of the durable class that opens the store. The thread's context loader may see an
     *     unwoven copy of the application
     */
    void reportUnwoven(@Nullable ClassLoader loader) {
        Set<String> names;
        try {
            names = contents.names();
        } catch (StoreException unreadable) {
            return; // The damage is reported when the objects in the damaged file are constructed.
        }
        for (String each : names) {
            try {
                Class<?> type = CLASS_NAME.matcher(each).matches() ? Class.forName(each, false, loader) : null;
                if (type != null && MissingWeaving.isUnwovenDurable(type)) {
                    environment.publish(
                            StoreCode.RECOVERY_CLASS_NOT_WOVEN.at(store, each, MissingWeaving.remedy(List.of(type))));
                }
            } catch (ClassNotFoundException | LinkageError absent) {
                // The missing class is reported when a class that is new to the store constructs its first object.
            }
        }
    }

    /** Returns whether a class exists beside another one, and recovers the objects with a stored name. */
    private static boolean isStoredAs(String className, String name, DurableClass other) {
        try {
            Class<?> type = Class.forName(className, false, other.type().getClassLoader());
            return type.isAnnotationPresent(Checkpointed.class) && DurableClass.isNamed(type, name);
        } catch (ClassNotFoundException gone) {
            return false;
        } catch (LinkageError existsButUnloadable) {
            return true;
        }
    }
}
