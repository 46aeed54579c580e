package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one cargo from a site, while it is shipped. Fetches only what a folder does not have, so it can be stopped at any
 * point and begun again. For one thread.
 */
final class Download {
    private static final int ZEROS = 1 << 20;

    private final Site site;
    private final String cargo;
    private final Map<String, byte[]> tails = new HashMap<>();

    /** What the folder is known to have. */
    private final Map<String, ShippedFile> written = new HashMap<>();

    private @Nullable Manifest knownIndex;
    private @Nullable Manifest known;

    /** The site has lost or damaged an object, unless a newer index has just made it needless. */
    private static final class DamageException extends IOException {
        private static final long serialVersionUID = 1;

        DamageException(String object, @Nullable String why) {
            super(why
                    + (object.endsWith(ObjectName.TAIL)
                            ? ". Restart the first place, or delete the tails from this number on, to do without them"
                            : ". The first place ships again what is missing, so delete what is damaged"));
        }
    }

    /** Is asked before a folder is changed, and throws if it must not be. */
    @FunctionalInterface
    interface Consent {
        void give(Manifest next) throws IOException;
    }

    Download(Site site, String cargo) {
        this.site = site;
        this.cargo = cargo;
    }

    /** The last that was shipped; null if nothing was. */
    @Nullable
    Manifest latest() throws IOException {
        return untilSteady(this::look).orElse(null);
    }

    /** The same, and null if it is damaged: for those who are about to replace it. */
    @Nullable
    Manifest latestIfWhole() throws IOException {
        try {
            return latest();
        } catch (DamageException e) {
            return null;
        }
    }

    /**
     * Makes a folder have the last that was shipped.
     *
     * @param ours which other files are deleted
     * @return null if nothing was shipped
     */
    @Nullable
    Manifest into(Folder folder, Predicate<String> ours, Consent consent) throws IOException {
        return untilSteady(() -> {
                    Optional<Manifest> latest = look();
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

    /** The next folder is another one, or somebody else has written to it. */
    void forgetFolder() {
        written.clear();
    }

    private <T> T untilSteady(IoThread.Task<T> task) throws IOException {
        String before = null;
        while (true) {
            try {
                return task.run();
            } catch (DamageException e) {
                if (Objects.equals(before, e.getMessage())) {
                    throw e;
                }
                before = e.getMessage();
            }
        }
    }

    private Optional<Manifest> look() throws IOException {
        ObjectName index = null;
        long last = 0;
        for (ObjectName each : ObjectName.list(site, cargo)) {
            if (each.kind().equals(ObjectName.INDEX)) {
                index = each;
                last = each.number();
            } else if (index != null
                    && each.token() == index.token()
                    && each.kind().equals(ObjectName.TAIL)) {
                last = each.number();
            }
        }
        if (index == null) {
            return Optional.empty();
        }
        // Read each time: a site that was emptied may have the same names again.
        Manifest first = index(index);
        Manifest manifest = known;
        if (manifest == null || !first.equals(knownIndex)) {
            manifest = first;
            tails.clear();
        }
        while (manifest.name().number() < last) {
            String name = manifest.name().next(ObjectName.TAIL).toString();
            Tail tail = tail(name);
            tails.put(name, tail.records());
            manifest = manifest.with(tail);
        }
        knownIndex = first;
        known = manifest;
        return Optional.of(manifest);
    }

    private void write(Manifest manifest, Folder folder, Predicate<String> ours) throws IOException {
        Set<String> there = Set.copyOf(folder.list());
        written.keySet().retainAll(there);
        for (Map.Entry<String, ShippedFile> each : manifest.files().entrySet()) {
            String name = each.getKey();
            ShippedFile before = written.remove(name);
            if (!each.getValue().equals(before)) {
                String target = there.contains(name) ? name : name + SmallFiles.UNFINISHED;
                try (DataFile file = there.contains(target) ? folder.open(target) : folder.create(target)) {
                    write(each.getValue(), before, file);
                }
                if (!target.equals(name)) {
                    folder.rename(target, name);
                }
            }
            written.put(name, each.getValue());
        }
        for (String each : folder.list()) {
            if (!manifest.files().containsKey(each) && ours.test(each)) {
                folder.delete(each);
                written.remove(each);
            }
        }
        folder.sync();
    }

    private void write(ShippedFile wanted, @Nullable ShippedFile before, DataFile file) throws IOException {
        Set<Extent> had = before == null ? Set.of() : Set.copyOf(before.extents());
        long end = 0;
        for (Extent each : wanted.extents()) {
            if (!had.contains(each) && !each.isIn(file, end)) {
                file.write(end, ByteBuffer.wrap(fetch(each)));
            }
            end += each.length();
        }
        if (before == null || before.end() > end || before.size() != wanted.size()) {
            for (; end < wanted.size(); end += ZEROS) {
                file.write(end, ByteBuffer.allocate((int) Math.min(ZEROS, wanted.size() - end)));
            }
            file.truncate(wanted.size());
        }
        file.force();
    }

    private byte[] fetch(Extent extent) throws IOException {
        String name = extent.object();
        byte[] bytes = tails.get(name);
        if (bytes == null) {
            bytes = name.endsWith(ObjectName.TAIL) ? tail(name).records() : fetch(name);
        }
        if (!extent.matches(bytes)) {
            throw new DamageException(name, name + " is damaged");
        }
        return bytes;
    }

    private Manifest index(ObjectName name) throws IOException {
        byte[] bytes = fetch(name.toString());
        return parse(name.toString(), () -> Manifest.of(bytes, name));
    }

    private Tail tail(String name) throws IOException {
        byte[] bytes = fetch(name);
        return parse(name, () -> Tail.of(bytes, name));
    }

    private static <T> T parse(String name, IoThread.Task<T> parser) throws DamageException {
        try {
            return parser.run();
        } catch (IOException e) {
            throw new DamageException(name, e.getMessage());
        }
    }

    private byte[] fetch(String name) throws IOException {
        byte[] bytes = site.read(name);
        if (bytes == null) {
            throw new DamageException(name, name + " is missing");
        }
        return bytes;
    }
}
