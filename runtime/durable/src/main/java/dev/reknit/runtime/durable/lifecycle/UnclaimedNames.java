package dev.reknit.runtime.durable.lifecycle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Checkpointed;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.MissingWeaving;
import dev.reknit.runtime.store.StoreException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reports stored objects whose class is no longer a durable class of the application. A class that appears in a store
 * for the first time may be the same class under a new name, in which case its objects would silently start empty.
 * Thread-safe.
 */
final class UnclaimedNames {
    /** Matches class names. A custom {@code name} in the annotation usually does not match. */
    private static final Pattern CLASS_NAME =
            Pattern.compile("([\\p{javaJavaIdentifierPart}]+\\.)*\\p{javaUpperCase}[\\p{javaJavaIdentifierPart}]*");

    private final StoreContext store;

    @GuardedBy("this")
    private final Set<String> claimedOrReported = new HashSet<>();

    UnclaimedNames(StoreContext store) {
        this.store = store;
    }

    /**
     * Called when an object is constructed. For the first object of a class that is new to the store, reports the
     * unclaimed names.
     */
    synchronized void claim(DurableClass type, Identity identity) {
        if (!claimedOrReported.add(identity.name())) {
            return;
        }
        claimedOrReported.addAll(type.formerNames());
        Set<String> names = store.contents().names();
        if (names.contains(identity.name())) {
            return;
        }
        for (String each : names) {
            if (CLASS_NAME.matcher(each).matches()
                    && !isDurable(each, type.type().getClassLoader())
                    && claimedOrReported.add(each)) {
                reportUnclaimed(each, identity.name());
            }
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
            names = store.contents().names();
        } catch (StoreException unreadable) {
            return; // The damage is reported when the objects in the damaged file are constructed.
        }
        for (String each : names) {
            try {
                Class<?> type = CLASS_NAME.matcher(each).matches() ? Class.forName(each, false, loader) : null;
                if (type != null && MissingWeaving.isUnwovenDurable(type)) {
                    store.report(StoreCode.RECOVERY_CLASS_NOT_WOVEN, each, MissingWeaving.remedy(List.of(type)));
                }
            } catch (ClassNotFoundException | LinkageError absent) {
                // The missing class is reported when a class that is new to the store constructs its first object.
            }
        }
    }

    private static boolean isDurable(String name, @Nullable ClassLoader loader) {
        try {
            return Class.forName(name, false, loader).isAnnotationPresent(Checkpointed.class);
        } catch (ClassNotFoundException gone) {
            return false;
        } catch (LinkageError existsButUnloadable) {
            return true;
        }
    }

    private void reportUnclaimed(String former, String name) {
        store.report(StoreCode.RECOVERY_CLASS_UNCLAIMED, former, name);
    }
}
