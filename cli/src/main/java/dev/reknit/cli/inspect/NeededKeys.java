package dev.reknit.cli.inspect;

import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.JournalCopy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The keys that the backups of a repository and the generations of a site need. */
public final class NeededKeys {
    private static final int MAX_NAMED = 10;

    /** The copies that need each key, by its id. */
    private final SortedMap<String, List<String>> copies = new TreeMap<>();

    private final List<String> unreadable = new ArrayList<>();

    /** Adds the backups of a repository. {@code name} distinguishes the repositories of a site; it may be empty. */
    public NeededKeys add(BackupRepository backups, String name) {
        backups.keys()
                .forEach((number, ids) ->
                        add(ids, "backup " + number + (name.isEmpty() ? "" : " of repository " + name)));
        return this;
    }

    /** Adds the generations of a site, and the backups that were shipped there. */
    public NeededKeys add(Standby site, BackupTarget target, @Nullable KeyProvider keys) throws IOException {
        for (Map.Entry<String, JournalCopy> each : site.states().entrySet()) {
            add(of(each.getValue().files()), "generation " + each.getKey());
        }
        for (String each : site.repositories()) {
            try (BackupRepository backups =
                    BackupRepository.open(target.read(each), RepositoryArguments.orNone(keys))) {
                add(backups, each);
                backups.unreadable().values().forEach(text -> unreadable.add("repository " + each + ": " + text));
            }
        }
        return this;
    }

    private void add(SortedSet<String> ids, String copy) {
        ids.forEach(id -> copies.computeIfAbsent(id, _ -> new ArrayList<>()).add(copy));
    }

    /** Returns the ids of the keys of a store's files. */
    public static SortedSet<String> of(Folder store) throws IOException {
        SortedSet<String> ids = new TreeSet<>(StoreLayout.filesByKey(store).keySet());
        ids.remove("");
        return ids;
    }

    /** Returns a sentence for each key of a store that was not given, or differs from the given one. */
    public static List<String> missing(Folder store, String copy, @Nullable KeyProvider keys) throws IOException {
        List<String> missing = new ArrayList<>();
        for (Map.Entry<String, List<String>> each :
                StoreLayout.filesByKey(store).entrySet()) {
            try {
                StoreLayout.keyOf(store, each.getValue().get(0), RepositoryArguments.orNone(keys));
            } catch (RuntimeException missingOrWrong) {
                missing.add(copy + " needs key '" + each.getKey() + "', which was not given");
            }
        }
        return missing;
    }

    /** Describes the shipped backups whose keys are unknown, because they cannot be read. */
    public List<String> unreadable() {
        return List.copyOf(unreadable);
    }

    public List<String> ids() {
        return List.copyOf(copies.keySet());
    }

    /** Returns a clause for each needed key other than the current one. */
    public List<String> former(@Nullable KeyProvider keys) {
        List<String> former = new ArrayList<>();
        copies.forEach((id, all) -> {
            if (keys != null && !id.equals(keys.currentId())) {
                former.add("key '" + id + "' is still needed by "
                        + String.join(", ", all.subList(0, Math.min(MAX_NAMED, all.size())))
                        + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : ""));
            }
        });
        return former;
    }
}
