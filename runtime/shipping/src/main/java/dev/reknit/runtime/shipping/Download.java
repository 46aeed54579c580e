package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.internal.Parallel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Downloads one cargo (a store or a repository) from a site, while shipping continues. It fetches only the data that
 * the target folder lacks, so it can be interrupted and restarted at any point. Not thread-safe.
 *
 * <p>At the site, a <i>generation</i> is an index ({@link Manifest}) and the {@linkplain Tail tails} that follow it.
 * The index lists all files, and each tail the changes of one shipment. Each of them yields one <i>state</i> of the
 * cargo.
 */
final class Download {
    private static final int TAILS_AT_ONCE = 64;

    private final Site site;
    private final String cargo;
    private final ObjectCache<String, byte[]> objects = new ObjectCache<>();

    /** The files that the folder is known to have. */
    private final Map<String, ShippedFile> written = new HashMap<>();

    /** The index that was read last. {@link #cachedState} is that index with the tails that were read since. */
    private @Nullable Manifest cachedIndex;

    private @Nullable Manifest cachedState;

    /** The generation name of the state to read; empty for the newest state. */
    private String generation = "";

    /**
     * Thrown when an object at the site is missing or damaged. A newer index may just have made that object obsolete.
     */
    static final class DamageException extends IOException {
        private static final long serialVersionUID = 1;

        private final String damage;

        DamageException(@Nullable String damage) {
            super(
                    damage
                            + ". A running primary ships missing objects again, so delete a damaged one. Without the primary, list the earlier states with reknit generations, and choose one with --generation");
            this.damage = String.valueOf(damage);
        }
    }

    /** Runs before a folder is changed, and throws to prevent the change. */
    @FunctionalInterface
    interface Consent {
        void give(Manifest next) throws IOException;
    }

    Download(Site site, String cargo) {
        this.site = site;
        this.cargo = cargo;
    }

    Site site() {
        return site;
    }

    String cargo() {
        return cargo;
    }

    /** Selects an earlier state, by its generation name, for all subsequent reads. */
    void choose(String earlier) {
        generation = earlier;
    }

    void forgetObjects() {
        objects.clear();
    }

    // ---- Reading states

    /** Returns the first and the last readable state of each generation, oldest first. */
    List<Manifest> generations() throws IOException {
        List<Manifest> found = new ArrayList<>();
        List<ObjectName> all = ObjectName.list(site, cargo);
        for (ObjectName each : all.stream().filter(ObjectName::isIndex).toList()) {
            List<Tail> tails = new ArrayList<>();
            try {
                found.add(index(each));
                ObjectName next = each.next(ObjectName.TAIL);
                while (all.contains(next)) {
                    tails.add(tail(next.toString()));
                    next = next.next(ObjectName.TAIL);
                }
            } catch (DamageException e) {
                // Stop at the damage. The states before it are still readable.
            }
            if (!tails.isEmpty()) {
                Manifest index = found.getLast();
                found.add(index.with(tails));
            }
        }
        Set<String> existing = all.stream().map(ObjectName::toString).collect(Collectors.toSet());
        return found.stream()
                .filter(each -> existing.containsAll(each.objects().keySet()))
                .toList();
    }

    /** Returns the newest readable index; null if there is none. */
    @Nullable
    Manifest newestIndex() throws IOException {
        List<ObjectName> all = ObjectName.list(site, cargo);
        for (int i = all.size() - 1; i >= 0; i--) {
            Manifest index = all.get(i).isIndex() ? indexIfIntact(all.get(i)) : null;
            if (index != null) {
                return index;
            }
        }
        return null;
    }

    private @Nullable Manifest indexIfIntact(ObjectName name) throws IOException {
        try {
            return index(name);
        } catch (DamageException damaged) {
            return null;
        }
    }

    /** Returns the last readable state of each history that the site retains, newest first. */
    List<Manifest> lastOfEachHistory() throws IOException {
        List<ObjectName> all = ObjectName.list(site, cargo);
        Map<Long, Manifest> found = new LinkedHashMap<>();
        for (int i = all.size() - 1; i >= 0; i--) {
            Manifest index = all.get(i).isIndex() ? indexIfIntact(all.get(i)) : null;
            if (index != null && !found.containsKey(index.history().id())) {
                found.put(index.history().id(), lastStateOf(index, all));
            }
        }
        return List.copyOf(found.values());
    }

    /** Returns an index with all its tails, or the index alone if that state is damaged. */
    private Manifest lastStateOf(Manifest index, List<ObjectName> all) throws IOException {
        ObjectName last = index.name();
        while (all.contains(last.next(ObjectName.TAIL))) {
            last = last.next(ObjectName.TAIL);
        }
        Download download = new Download(site, cargo);
        download.choose(last.generation());
        return Objects.requireNonNullElse(download.latestIfWhole(damage -> {}), index);
    }

    /** Returns the latest shipped state, or null if nothing was shipped. */
    @Nullable
    Manifest latest() throws IOException {
        return retryingAfterDamage(this::tryRead).orElse(null);
    }

    /** Like {@link #latest}, but reports damage and returns null, for callers that are about to replace the state. */
    @Nullable
    Manifest latestIfWhole(Consumer<String> onDamage) throws IOException {
        try {
            return latest();
        } catch (DamageException e) {
            onDamage.accept(e.damage);
            return null;
        }
    }

    /** Runs a task until it succeeds or meets the same damage twice, since the primary may be replacing objects. */
    private <T> T retryingAfterDamage(IoThread.Task<T> task) throws IOException {
        Set<String> seen = new HashSet<>();
        while (true) {
            try {
                return task.run();
            } catch (DamageException e) {
                if (!seen.add(e.damage)) {
                    throw e;
                }

                objects.clear();
            }
        }
    }

    /** Reads the chosen or newest state once, as an index plus its tails; empty if nothing was shipped. */
    private Optional<Manifest> tryRead() throws IOException {
        // Find the last index or tail, stopping at the chosen generation, and the index that it builds on.
        ObjectName index = null;
        ObjectName last = null;
        for (ObjectName each : ObjectName.list(site, cargo)) {
            if (each.isIndex()) {
                index = each;
            }
            if (each.isIndex() || each.isTail()) {
                last = each;
                if (last.generation().equals(generation)) {
                    break;
                }
            }
        }
        if (last == null) {
            return Optional.empty();
        }
        if (!generation.isEmpty() && !last.generation().equals(generation)) {
            throw new IOException("there is no generation " + generation + "; list them with reknit generations");
        }
        if (index == null || index.token() != last.token()) {
            throw new DamageException("the index before " + last + " is missing");
        }
        return Optional.of(readState(index, last));
    }

    /** Reads an index with its tails up to {@code last}, and continues from the cached state if possible. */
    private Manifest readState(ObjectName index, ObjectName last) throws IOException {
        // Read the index each time, because a site that was emptied may reuse the same object names.
        Manifest first = index(index);
        Manifest manifest = cachedState;
        if (manifest == null || !first.equals(cachedIndex)) {
            manifest = first;
            objects.clear();
        }
        while (manifest.name().number() < last.number()) {
            List<String> names = Stream.iterate(manifest.name(), each -> each.next(ObjectName.TAIL))
                    .skip(1)
                    .limit(Math.min(
                            TAILS_AT_ONCE, last.number() - manifest.name().number()))
                    .map(ObjectName::toString)
                    .toList();
            manifest = manifest.with(Parallel.map(names, Parallel.TRANSFERS, this::tail));
        }
        cachedIndex = first;
        cachedState = manifest;
        return manifest;
    }

    // ---- Writing a folder

    /**
     * Brings a folder up to the latest shipped state.
     *
     * @param ours selects the files that are deleted if that state lacks them
     * @return null if nothing was shipped
     */
    @Nullable
    Manifest into(Folder folder, Predicate<String> ours, Consent consent) throws IOException {
        return retryingAfterDamage(() -> {
                    Optional<Manifest> latest = tryRead();
                    if (latest.isPresent() && !isWritten(latest.get(), folder)) {
                        consent.give(latest.get());
                        write(latest.get(), folder, ours);
                    }
                    return latest;
                })
                .orElse(null);
    }

    private boolean isWritten(Manifest manifest, Folder folder) throws IOException {
        return manifest.files().equals(written) && Set.copyOf(folder.list()).containsAll(written.keySet());
    }

    /** Forgets the known contents, because the folder has been replaced or changed by someone else. */
    void forgetFolder() {
        written.clear();
    }

    /** Writes the files of a state that the folder lacks, and then deletes those of ours that the state lacks. */
    private void write(Manifest manifest, Folder folder, Predicate<String> ours) throws IOException {
        Set<String> there = Set.copyOf(folder.list());
        written.keySet().retainAll(there);
        try (FileAssembly assembly = new FileAssembly(folder, there, this)) {
            for (Map.Entry<String, ShippedFile> each : manifest.files().entrySet()) {
                if (!each.getValue().equals(written.get(each.getKey()))) {
                    assembly.plan(each.getKey(), each.getValue(), written.remove(each.getKey()));
                }
            }
            assembly.run();
        }
        written.putAll(manifest.files());
        for (String each : folder.list()) {
            if (!manifest.files().containsKey(each) && ours.test(each)) {
                folder.delete(each);
                written.remove(each);
            }
        }
        folder.sync();
    }

    // ---- Reading the site's objects

    /** Returns verified bytes. Unlike the other methods, it may be called concurrently. */
    byte[] fetch(Extent extent) throws IOException {
        byte[] bytes = extent.in(object(extent.object()));
        if (bytes == null) {
            objects.clear();
            throw new DamageException(extent.object() + " is damaged");
        }
        return bytes;
    }

    /** Loads an object into the cache. */
    byte[] object(String name) throws IOException {
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            bytes = name.endsWith(ObjectName.TAIL) ? tail(name).payload() : readObject(name);
            objects.put(name, bytes, bytes.length);
        }
        return bytes;
    }

    Manifest index(ObjectName name) throws IOException {
        byte[] bytes = readObject(name.toString());
        return parse(() -> Manifest.of(bytes, name));
    }

    private Tail tail(String name) throws IOException {
        byte[] bytes = readObject(name);
        Tail tail = parse(() -> Tail.of(bytes, name));
        objects.put(name, tail.payload(), tail.payload().length);
        return tail;
    }

    private static <T> T parse(IoThread.Task<T> parser) throws DamageException {
        try {
            return parser.run();
        } catch (IOException e) {
            throw new DamageException(e.getMessage());
        }
    }

    private byte[] readObject(String name) throws IOException {
        byte[] bytes = site.read(name);
        if (bytes == null) {
            throw new DamageException(name + " is missing");
        }
        return bytes;
    }
}
