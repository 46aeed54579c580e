package dev.reknit.runtime.durable.format;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Links objects to the data that is stored under the former names of their class. The link takes effect in memory
 * immediately, and is recorded in the {@link CheckpointDirectory} before anything is written under the new name. That
 * record distinguishes a continuation from two unrelated states, which arise if the renamed class ran before it had
 * {@link dev.reknit.FormerNames}. Thread-safe.
 *
 * <p>For example, the class {@code Basket} is renamed to {@code Cart}:
 *
 * <ol>
 *   <li>Before a cart is recovered, {@link #begin} finds the basket with the same key, and moves its files and records
 *       to the cart in the indexes. The cart is now the basket's <i>successor</i>, but has no directory entry yet.
 *   <li>After recovery, the caller enters the cart in the directory with the former name, which drops the basket's
 *       entry.
 *   <li>A later process may find data under both names. That entry shows it that the cart continues the basket.
 * </ol>
 */
public final class FormerNameResolver {
    private final StoreIndex storeIndex;
    private final CheckpointIndex checkpointIndex;
    private final LogIndex logIndex;
    private final CheckpointDirectory directory;

    /** Maps each object of this process to the former names under which its data was found. */
    @GuardedBy("this")
    private final Map<Identity, List<String>> formerNamesByObject = new HashMap<>();

    /** The inverse of {@link #formerNamesByObject}. */
    @GuardedBy("this")
    private final Map<Identity, Identity> successors = new HashMap<>();

    FormerNameResolver(StoreIndex storeIndex) {
        this.storeIndex = storeIndex;
        this.checkpointIndex = storeIndex.files();
        this.logIndex = storeIndex.log();
        this.directory = storeIndex.directory();
    }

    /**
     * Finds the data under an object's former names, and assigns it to the object.
     *
     * @return the former names that have data; empty if there are none
     * @throws StateRecoveryException if there are two states and neither continues the other; nothing is changed
     */
    public synchronized List<String> begin(Identity identity, List<String> formerNames) {
        List<String> known = formerNamesByObject.get(identity);
        if (known != null) {
            return known;
        }
        if (formerNames.isEmpty()) {
            return List.of();
        }
        List<Identity> found = new ArrayList<>();
        for (String each : currentAndFormerNames(identity, formerNames)) {
            if (storeIndex.has(identity.named(each))) {
                found.add(identity.named(each));
            }
        }
        List<String> linked = found.isEmpty() ? List.of() : transferTo(identity, latestOf(identity, found), found);
        if (!linked.isEmpty()) {
            formerNamesByObject.put(identity, linked);
            linked.forEach(each -> successors.put(identity.named(each), identity));
        }
        return linked;
    }

    private static Set<String> currentAndFormerNames(Identity identity, List<String> formerNames) {
        Set<String> names = new LinkedHashSet<>();
        names.add(identity.name());
        names.addAll(formerNames);
        return names;
    }

    /** Returns the identity whose state descends from all the others that were found; throws if there is none. */
    private Identity latestOf(Identity identity, List<Identity> found) {
        // Data under the current name must be the latest; it is never replaced by that of a former name.
        List<Identity> candidates = found.contains(identity) ? List.of(identity) : found;
        for (Identity each : candidates) {
            if (found.stream().allMatch(other -> other.equals(each) || descendsFrom(each, other))) {
                return each;
            }
        }
        Identity one = found.get(0);
        Identity other = found.get(1);
        throw new StateRecoveryException(
                identity + " cannot be recovered: there is a state of " + one + " and one of " + other
                        + ", and neither descends from the other. The application ran without @FormerNames in"
                        + " between, or was downgraded. Nothing was changed. To continue with " + one + ", remove \""
                        + other.name()
                        + "\" from @FormerNames; to continue with the other, " + remedy(identity, one, other),
                null);
    }

    private static String remedy(Identity identity, Identity unwanted, Identity wanted) {
        if (!unwanted.equals(identity)) {
            return "remove \"" + unwanted.name() + "\" instead";
        }
        return "give the class @Checkpointed(name = \"" + wanted.name() + "\"), and keep @FormerNames"
                + (identity.key() == null
                        ? ""
                        : ". That abandons the states of all keys under the name " + identity.name());
    }

    /**
     * Returns whether one state continues another: its entry lists the other's name, and that name has not been used
     * independently since, as after a downgrade. Such a use shows as a directory entry of its own, or as a different id
     * in the journal.
     */
    private boolean descendsFrom(Identity descendant, Identity other) {
        CheckpointDirectory.Entry entry = directory.find(descendant);
        long id = journalId(other);
        return entry != null
                && entry.formerNames().contains(other.name())
                && directory.find(other) == null
                && (id == 0 || id == journalId(descendant));
    }

    /** Returns an object's id from the first that has it: checkpoint, journal, pack or directory; otherwise 0. */
    private long journalId(Identity identity) {
        List<StoredCheckpoint> newestFirst = checkpointIndex.of(identity);
        long id = newestFirst.isEmpty() ? 0 : newestFirst.get(0).header().number();
        CheckpointDirectory.Entry entry = directory.find(identity);
        if (id == 0) {
            id = logIndex.numberOf(identity.name(), identity.key());
        }
        if (id != 0) {
            return id;
        }
        PackedObject packed = storeIndex.packed(identity);
        if (packed != null) {
            return packed.number();
        }
        return entry == null ? 0 : entry.number();
    }

    /** Moves the found files and records to the object in the indexes, and returns all its former names. */
    private List<String> transferTo(Identity identity, Identity latest, List<Identity> found) {
        Set<String> names = new LinkedHashSet<>();
        CheckpointDirectory.Entry entry = directory.find(latest);
        if (entry != null) {
            names.addAll(entry.formerNames());
        }
        long id = journalId(latest);
        for (Identity each : found) {
            if (!each.equals(identity)) {
                names.add(each.name());
                checkpointIndex.pass(each, identity);
                logIndex.pass(each.name(), identity.name(), identity.key(), id);
            }
        }
        names.remove(identity.name());
        return List.copyOf(names);
    }

    /** Returns the directory entry of an object, under its own name or a former one. */
    public synchronized CheckpointDirectory.@Nullable Entry entry(Identity identity) {
        CheckpointDirectory.Entry entry = directory.find(identity);
        for (String each : formerNamesByObject.getOrDefault(identity, List.of())) {
            if (entry == null) {
                entry = directory.find(identity.named(each));
            }
        }
        return entry;
    }

    /** Returns the identity that continues the given former identity; null if there is none. */
    public synchronized @Nullable Identity successor(Identity former) {
        return successors.get(former);
    }

    /**
     * Returns the other identities under which the store may have data of an object: its former ones, and a successor
     * that only this process knows so far.
     */
    public synchronized List<Identity> aliases(Identity identity) {
        CheckpointDirectory.Entry entry = directory.find(identity);
        List<Identity> aliases = new ArrayList<>(0);
        List<String> names = formerNamesByObject.get(identity);
        if (names != null) {
            names.forEach(each -> aliases.add(identity.named(each)));
        } else if (entry != null) {
            entry.formerNames().stream()
                    .map(identity::named)
                    .filter(each -> descendsFrom(identity, each))
                    .forEach(aliases::add);
        }
        Identity successor = unrecordedSuccessor(identity);
        if (successor != null) {
            aliases.add(successor);
        }
        return aliases;
    }

    /** Returns the records that the log declares under an identity; null if there are none. */
    synchronized @Nullable LoggedObject logged(Identity identity) {
        Identity successor = unrecordedSuccessor(identity);
        Identity now = successor != null ? successor : identity;
        return logIndex.find(logIndex.numberOf(now.name(), now.key()));
    }

    /**
     * Returns the successor of an identity between steps 1 and 2 of the class comment, and otherwise null. The indexes
     * then have the data under the successor, but the directory still has the former name.
     */
    @GuardedBy("this")
    private @Nullable Identity unrecordedSuccessor(Identity former) {
        Identity successor = successors.get(former);
        return successor != null && directory.find(successor) == null ? successor : null;
    }

    /** Forgets the former names of an object, because nothing is left under them. */
    public synchronized void forget(Identity identity) {
        Objects.requireNonNullElse(formerNamesByObject.remove(identity), List.<String>of())
                .forEach(each -> successors.remove(identity.named(each)));
    }
}
