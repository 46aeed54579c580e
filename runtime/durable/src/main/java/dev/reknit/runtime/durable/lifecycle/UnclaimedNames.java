package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.Checkpointed;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.DataLoss;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.format.StoredClasses;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.MissingWeaving;
import dev.reknit.runtime.store.Neighbours;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored objects that no durable class of the application would recover. A class that appears in a store for
 * the first time may be their class under a new name, and would then start empty. So it is rejected, as is a class
 * whose objects are in another store, or under keys that it no longer has. Thread-safe.
 */
public final class UnclaimedNames {
    /** Matches class names. A custom {@code name} in the annotation usually does not match. */
    private static final Pattern CLASS_NAME =
            Pattern.compile("([\\p{javaJavaIdentifierPart}]+\\.)*\\p{javaUpperCase}[\\p{javaJavaIdentifierPart}]*");

    /** The number of stored keys that are read beyond those that an enum can have. */
    private static final int MAX_LOST_CONSTANTS = 1_000;

    private final Environment environment;
    private final Object store;
    private final StoredClasses contents;
    private final OtherStores others;

    /** The current and former names of the classes that have passed the check. */
    private final Set<String> claimed = ConcurrentHashMap.newKeySet();

    /** A stored name without a class, and the remedy if it is that of the new class. */
    private record Unclaimed(String name, String text) {}

    /** Creates the check of a store, which messages name by its {@code toString}. */
    public UnclaimedNames(Environment environment, Object store, StoredClasses contents, OtherStores others) {
        this.others = others;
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
        if (names.contains(type.name())) {
            checkKey(type, type.name());
        } else if (!Collections.disjoint(names, type.formerNames())) {
            type.formerNames().stream().filter(names::contains).forEach(each -> checkKey(type, each));
        } else if (!type.isOfRuntime()) {
            checkNewClass(type, names);
        }
        claimed.addAll(type.formerNames());
        claimed.add(type.name());
    }

    /** Objects of the class's own name in another store are the most likely cause, so their rejection comes first. */
    private void checkNewClass(DurableClass type, Set<String> names) {
        List<Unclaimed> rejections = new ArrayList<>();
        addRejections(type, type.store(), contents, names, rejections);
        Neighbours neighbours =
                Stores.of(environment).neighbours(type.store(), type.type().getClassLoader());
        for (String each : neighbours.names()) {
            others.inspect(each, neighbours, there -> addRejections(type, each, there, there.names(), rejections));
        }
        if (!rejections.isEmpty()) {
            List<String> all =
                    rejections.stream().map(Unclaimed::name).distinct().toList();
            throw new StateRecoveryException(
                    rejections.getFirst().text
                            + (all.size() == 1
                                    ? ""
                                    : "It may instead be the class of "
                                            + String.join(" or ", all.subList(1, all.size()))
                                            + ", which have none either. ")
                            + new DataLoss(type, environment).howToAccept(String.join(", ", all)),
                    null);
        }
    }

    private void addRejections(
            DurableClass newClass, String inStore, StoredClasses stored, Set<String> names, List<Unclaimed> to) {
        for (String each : names) {
            boolean isClaimed = (stored == contents && claimed.contains(each))
                    || each.startsWith("reknit.")
                    || isStoredAs(each, each, newClass, inStore)
                    || Stream.concat(
                                    names.stream(),
                                    Stream.ofNullable(newClass.types().successor(each)))
                            .anyMatch(successor -> isStoredAs(successor, each, newClass, inStore));
            Unclaimed rejection = isClaimed ? null : rejection(each, newClass, inStore, stored);
            if (rejection != null) {
                to.add(DurableClass.isNamed(newClass.type(), each) ? 0 : to.size(), rejection);
            }
        }
    }

    /** Rejects a class whose key has changed, so that it would not find the objects with a stored name. */
    private void checkKey(DurableClass type, String name) {
        Identity sample = contents.sample(name);
        boolean hasKey = type.key() != null;
        if (sample == null) {
            return;
        }
        String lostKey = hasKey && sample.key() != null ? lostKey(type, name, sample.key()) : null;
        if (lostKey == null && (sample.key() != null) == hasKey) {
            return;
        }
        Descriptor stored = contents.describe(name);
        DataLoss loss = new DataLoss(type, environment);
        // Another class may share the stored name.
        boolean isOwn = stored != null
                && (stored.name().equals(type.type().getName())
                        || !isStoredAs(stored.name(), name, type, type.store()));
        if (isOwn && !loss.isAccepted(name)) {
            throw new StateRecoveryException(
                    lostKey != null
                            ? "The stored " + new Identity(name, lostKey) + " in store " + store + " would not be"
                                    + " found, since no value of its @Key has that text, and @FormerNames does not"
                                    + " apply to a @Key. Restore the former name or type. " + loss.howToAccept(name)
                            : type.name() + " has " + (hasKey ? "gained a" : "lost its") + " @Key, so it would not find"
                                    + " the stored " + sample + " in store " + store + ". Undo that change, and copy"
                                    + " the data to a new class. " + loss.howToAccept(name),
                    null);
        }
    }

    /**
     * Returns a stored key that no value of the key's type selects, while some value selects no object; otherwise null.
     * For a type other than an enum, only one key is examined.
     */
    private @Nullable String lostKey(DurableClass type, String name, String sample) {
        Class<?> keyType = Objects.requireNonNull(DurableClass.keyType(type.type()));
        if (!keyType.isEnum()) {
            return selects(type, keyType, sample) ? null : sample;
        }
        int constants = keyType.getEnumConstants().length;
        List<String> keys = contents.keys(name, constants + MAX_LOST_CONSTANTS);
        List<String> lost =
                keys.stream().filter(each -> !selects(type, keyType, each)).toList();
        return lost.isEmpty() || keys.size() - lost.size() == constants ? null : lost.getFirst();
    }

    private static boolean selects(DurableClass type, Class<?> keyType, String key) {
        try {
            return keyType == String.class || key.equals(type.text(KeyConstructors.parse(keyType, key)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException unparsable) {
            return false;
        }
    }

    /** Returns null if the objects have a class, which for a custom name only their state knows, or may be lost. */
    private @Nullable Unclaimed rejection(String name, DurableClass newClass, String inStore, StoredClasses there) {
        DataLoss loss = new DataLoss(newClass, environment);
        boolean isAccepted = loss.isAccepted(name)
                || Stores.of(environment)
                        .acceptedLosses(inStore, newClass.type().getClassLoader())
                        .contains(name);
        Descriptor stored = isAccepted ? null : there.describe(name);
        if (stored == null || isStoredAs(stored.name(), name, newClass, inStore)) {
            return null;
        }
        boolean isClassKnown =
                name.equals(stored.name()) || newClass.type().getName().equals(stored.name());
        String formerNames = "@FormerNames("
                + (isClassKnown ? '"' + name + '"' : "{\"" + name + "\", \"" + stored.name() + "\"}") + ")";
        String remedy = there == contents
                ? "If the class was renamed or moved, annotate it with " + formerNames
                : "If they are its objects, keep @Checkpointed(store = \"" + inStore + "\")"
                        + (DurableClass.isNamed(newClass.type(), name) ? "" : " and add " + formerNames)
                        + "; to change the store, copy the data to a new class";
        return new Unclaimed(
                name,
                newClass.name() + " is new to store " + store
                        + (there == contents ? ", which" : ", and store " + inStore)
                        + " has objects of " + name + " that no class recovers. " + remedy + ". ");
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

    /** Returns whether a class exists beside another one, and recovers the objects with a name in a store. */
    private static boolean isStoredAs(String className, String name, DurableClass other, String inStore) {
        try {
            Class<?> type = Class.forName(className, false, other.type().getClassLoader());
            Checkpointed durable = type.getAnnotation(Checkpointed.class);
            return durable != null
                    && DurableClass.isNamed(type, name)
                    && durable.store().equals(inStore);
        } catch (ClassNotFoundException gone) {
            return false;
        } catch (LinkageError existsButUnloadable) {
            return true;
        }
    }
}
