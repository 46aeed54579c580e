package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.History;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes one <i>cargo</i>, a store or a backup repository, to a site during one term. Bytes that the site has are not
 * sent again, even after a restart, and a local file replaces the site's copy only if its checksums hold. Not
 * thread-safe.
 *
 * <p>At the site, a file is a list of {@linkplain Extent extents}: ranges of bytes within the site's <i>objects</i>,
 * into which a {@link Bundler} packs the data. A {@code Part} describes a file to ship, by its size ({@code bytes}) and
 * the end of its valid content ({@code end}). A shipment has two steps:
 *
 * <ol>
 *   <li>{@link #verify} compares the files with the extents that were sent. If a local file is damaged, the site's copy
 *       is <i>substituted</i> for it. If a <i>segment</i>, a file of the journal, has lost records that the site has,
 *       the site keeps them, so the later records are <i>shifted</i> to higher offsets there.
 *   <li>It writes either an {@link #index}, which lists all files and begins a <i>generation</i>, or a {@link #tail},
 *       which adds their growth to the current generation.
 * </ol>
 *
 * <p>For example, the site has 1000 bytes of a segment. A local repair replaces damaged records with placeholders, and
 * so shortens these bytes to 800. The site keeps all 1000, and the shift is 200: the local bytes from offset 800 on are
 * shipped to offset 1000. The parts that {@code verify} returns, and all offsets in step 2, are those of the site.
 */
final class Upload {
    /** The size up to which an index may send an extent again, only to merge it with the following bytes. */
    private static final int SMALL_EXTENT = 256 << 10;

    /** An index is due after one tail for every {@code FILES_PER_TAIL} files, but within these bounds. */
    private static final int MIN_TAILS = 100;

    private static final int MAX_TAILS = 2_000;
    private static final int FILES_PER_TAIL = 5;

    /** An index is also due once tails have deleted this many bytes, plus half of the generation's initial data. */
    private static final long TOLERATED_GARBAGE = 1 << 20;

    /** A small extent is merged with the bytes that follow it, unless it is more than this many times their size. */
    private static final int MAX_MERGE_RATIO = 4;

    private final Site site;
    private final Folder folder;
    private final ShippingListener listener;
    private final Download download;
    private final History history;

    /** The name from which that of the next index or tail is derived. */
    private ObjectName lastObjectName;

    /** The files as the site has them, by name. */
    private final SortedMap<String, ShippedFile> sent = new TreeMap<>();

    // ---- The results of step 1, by file. They hold until the file is distrusted or leaves the site.

    /** The files that {@link #compare} has examined, and that need no further comparison while they only grow. */
    private final Set<String> compared = new HashSet<>();

    /** The files that are damaged or missing locally, and for which the site's copy is used instead. */
    private final Set<String> substituted = new HashSet<>();

    /**
     * The segments of which the site keeps records that were lost locally, each with the number of bytes by which later
     * records are shifted at the site.
     */
    private final Map<String, Long> shifts = new HashMap<>();

    // ---- For step 2. Each index resets these fields.

    /** The objects that are missing or damaged at the site. */
    private final Set<String> lostSiteObjects = new HashSet<>();
    /** The data that an unfinished shipment has uploaded, which the next attempt need not send again. */
    private final Map<Bundler.Content, Extent> uploaded = new ConcurrentHashMap<>();

    /**
     * The objects of the current generation, each with the extents that are used to verify it. {@link #write} adds to
     * this map, and the sweeper reads it through the {@link Generation}.
     */
    private Map<String, List<Extent>> generationObjects = new ConcurrentHashMap<>();

    /** The number of tails since the last index. */
    private int tails;
    /** How many more bytes of files tails may delete before an index is due. Starts at 0, so an index comes first. */
    private long garbageLeft;
    /** Whether a file no longer begins with the bytes that were sent, which a tail cannot express. */
    private boolean isRewritten;

    /** Whether records were erased since the last index, so that the site must drop them too. */
    private boolean followsErasure;

    /** Whether the site still has another history, in which the same names may stand for other files. */
    private boolean isOfOtherHistory;

    /**
     * An index with its tails.
     *
     * @param objects grows as tails are added
     */
    record Generation(Manifest index, Map<String, List<Extent>> objects) {}

    /** Continues from the newest readable state at the site. */
    Upload(Site site, Folder folder, String cargo, long token, History history, ShippingListener listener)
            throws IOException {
        this.history = history;
        this.site = site;
        this.folder = folder;
        this.listener = listener;
        download = new Download(site, cargo);
        List<ObjectName> existing = ObjectName.list(site, cargo);
        // The last object of this term; number 0 if it has none yet.
        lastObjectName = existing.stream()
                .filter(each -> each.token() == token)
                .reduce(new ObjectName(cargo, token, 0, ObjectName.INDEX), (one, later) -> later);
        Manifest there = download.latestIfWhole(listener::siteDamage);
        if (there != null) {
            isOfOtherHistory = there.history().id() != history.id();
            sent.putAll(there.files());
            lostSiteObjects.addAll(there.objects().keySet());
            existing.forEach(each -> lostSiteObjects.remove(each.toString()));
            lostSiteObjects.stream().findAny().ifPresent(each -> listener.siteDamage(each + " is missing"));
        }
    }

    /** Excludes the given lost objects from the next index, so that their contents are sent again. */
    void markLost(Set<String> lostObjects) {
        lostSiteObjects.addAll(lostObjects);
        uploaded.values().removeIf(each -> lostObjects.contains(each.object()));
    }

    /** Makes the next shipment compare some files again, because they may have changed other than by growing. */
    void distrust(Predicate<String> names) {
        compared.removeIf(names);
    }

    /**
     * Makes the next shipment verify again the files that a failed shipment did not deliver, because a long time may
     * pass between the two shipments.
     */
    void distrustUnsent() {
        compared.retainAll(sent.keySet());
        compared.removeAll(shifts.keySet()); // The shipment may have failed because the site's copy is damaged too.
    }

    /** Makes the next index drop every trace of erased records and deleted files from the site. */
    void erased() {
        distrust(StoreLayout::isSegment);
        uploaded.clear();
        followsErasure = true;
    }

    /** Returns whether the next index is the first after an erasure. */
    boolean followsErasure() {
        return followsErasure;
    }

    /** Returns the names of the files that the site has of this history. */
    Set<String> names() {
        return isOfOtherHistory ? Set.of() : sent.keySet();
    }

    /** Opens the content that a file will have at the site after the next shipment. */
    DataFile open(String name, Folder local) throws IOException {
        return (substituted.contains(name) ? new ShippedFolder(download, sent) : local).open(name);
    }

    /** Keeps the site's copy of a file that is damaged or missing locally. */
    StoreFiles.Part substitute(String name, String reason) {
        if (substituted.add(name)) {
            listener.localDamage(name + " in " + folder + ": " + reason);
        }
        return retained(name);
    }

    /** Describes a file as the site has it. */
    StoreFiles.Part retained(String name) {
        return new StoreFiles.Part(name, sentFile(name).size(), sentFile(name).end(), 0);
    }

    private ShippedFile sentFile(String name) {
        return sent.getOrDefault(name, ShippedFile.EMPTY);
    }

    // ---- Step 1: verifying the local files

    /**
     * Checks local files before they are shipped. The caller has verified the records of segments.
     *
     * @param parts as they are in the local folder
     * @return the parts as they will be at the site
     * @throws StoreCorruptException if one is damaged, and the site has no copy of it
     */
    List<StoreFiles.Part> verify(List<StoreFiles.Part> parts) throws IOException {
        List<StoreFiles.Part> verified = new ArrayList<>();
        for (StoreFiles.Part each : parts) {
            // A shifted segment is compared again once its content has outgrown its size at the site.
            if (!compared.contains(each.name()) || !fits(shifted(each))) {
                compared.remove(each.name()); // The comparison may fail after it has discarded the shift.
                compare(each);
                compared.add(each.name());
                listener.progress();
            }
            verified.add(substituted.contains(each.name()) ? retained(each.name()) : shifted(each));
        }
        return verified;
    }

    /**
     * Verifies a local file, and compares it with the extents that were sent. If it is damaged, the site's copy is
     * substituted. If it differs, it is sent again, unless the site can keep the records that were lost locally.
     */
    private void compare(StoreFiles.Part part) throws IOException {
        String name = part.name();
        boolean wasShifted = shifts.remove(name) != null;
        Flaw flaw = findFlaw(name);
        if (flaw != null) {
            if (!names().contains(name)) {
                throw new StoreCorruptException(folder.toString(), flaw);
            }
            substitute(name, flaw.text());
            return;
        }
        substituted.remove(name);
        List<Extent> extents = sentFile(name).extents();
        try (DataFile file = folder.open(name)) {
            int matching = countMatching(extents, file, part.end());
            if (matching == extents.size()) {
                return;
            }
            long shift = bytesToKeep(part, file);
            if (shift > 0) {
                shifts.put(name, shift);
                if (!wasShifted) {
                    listener.localDamage(name + " in " + folder + ": some records are lost");
                }
            } else {
                sendAgain(part, extents.subList(0, matching));
            }
        }
    }

    /** Verifies the checksums of a local file. Returns null if it is intact. */
    private @Nullable Flaw findFlaw(String name) throws IOException {
        try {
            return StoreLayout.verify(folder, name);
        } catch (NoSuchFileException gone) {
            return Flaw.damaged(name, 0, "the file is missing");
        }
    }

    /** Returns how many leading extents a local file has within its valid content. */
    private static int countMatching(List<Extent> extents, DataFile file, long contentEnd) throws IOException {
        long at = 0;
        for (int i = 0; i < extents.size(); i++) {
            Extent each = extents.get(i);
            if (at + each.length() > contentEnd || !each.isIn(file, at)) {
                return i;
            }
            at += each.length();
        }
        return extents.size();
    }

    /** Makes the next index send a file again: a segment after its matching extents, any other file whole. */
    private void sendAgain(StoreFiles.Part part, List<Extent> matching) {
        if (StoreLayout.isSegment(part.name())) {
            sent.put(part.name(), new ShippedFile(part.bytes(), matching));
        } else {
            sent.remove(part.name());
        }
        isRewritten = true;
    }

    /**
     * Returns the size of the records that a segment has lost and that the site can keep; 0 if the local file must
     * replace the site's copy. After an erasure it must, because the lost records may belong to the deleted object.
     */
    private long bytesToKeep(StoreFiles.Part part, DataFile file) throws IOException {
        String name = part.name();
        if (followsErasure || !StoreLayout.isSegment(name) || !names().contains(name)) {
            return 0;
        }
        try (DataFile copy = new ShippedFolder(download, sent).open(name)) {
            long bytes =
                    StoreFiles.lostBytes(file, part.end(), copy, sentFile(name).end(), name);
            return fits(shifted(part, bytes)) ? bytes : 0;
        } catch (Download.DamageException alsoDamaged) {
            return 0;
        }
    }

    private long shift(String name) {
        return shifts.getOrDefault(name, 0L);
    }

    /** Describes a local file as it will be at the site: a shifted one ends later, within the size it has there. */
    private StoreFiles.Part shifted(StoreFiles.Part part) {
        return shifted(part, shift(part.name()));
    }

    private StoreFiles.Part shifted(StoreFiles.Part part, long shift) {
        return shift == 0
                ? part
                : new StoreFiles.Part(part.name(), sentFile(part.name()).size(), part.end() + shift, part.next());
    }

    /** Returns whether the content of a file ends within its size, which a shift may prevent. */
    private static boolean fits(StoreFiles.Part part) {
        return part.end() <= part.bytes();
    }

    // ---- Step 2: writing a tail or an index

    /** Returns whether tails have piled up, or cannot express the change. A large index is written less often. */
    boolean needsIndex() {
        int maxTails = Math.min(MAX_TAILS, Math.max(MIN_TAILS, sent.size() / FILES_PER_TAIL));
        return tails >= maxTails || garbageLeft <= 0 || isRewritten || followsErasure || !lostSiteObjects.isEmpty();
    }

    /**
     * Ships the growth of some files. Allowed only right after a shipment that succeeded.
     *
     * @param check runs when all bytes are read, before anything becomes visible
     */
    void tail(long position, long millis, List<StoreFiles.Part> parts, List<String> deleted, Worker.Job check)
            throws IOException {
        lastObjectName = lastObjectName.next(ObjectName.TAIL);
        Bundler bundler = new Bundler(lastObjectName, uploaded, this::write);
        Map<StoreFiles.Part, List<Supplier<Extent>>> planned = new HashMap<>();
        for (StoreFiles.Part each : parts) {
            if (each.end() > sentFile(each.name()).end()) {
                FilePlan plan = new FilePlan(each, bundler);
                planned.put(each, plan.withGrowth());
            }
        }
        byte[] payload = bundler.finish();
        Tail tail = new Tail(position, millis, deleted, resolved(planned), payload);
        check.run();
        write(lastObjectName.toString(), tail.bytes());
        deleted.forEach(each -> garbageLeft -= sentFile(each).end());
        tail.applyTo(sent);
        deleted.forEach(compared::remove);
        deleted.forEach(substituted::remove);
        uploaded.clear();
        tails++;
    }

    /**
     * Begins a generation that consists of exactly the given files. The new generation refers to no earlier tail, and
     * to no bundle that is mostly unused.
     */
    Generation index(long position, long millis, List<StoreFiles.Part> parts, Worker.Job check) throws IOException {
        lastObjectName = lastObjectName.next(ObjectName.INDEX);
        Bundler bundler = new Bundler(lastObjectName, uploaded, this::write);
        Predicate<Extent> mustMove = mustMove(parts);
        Map<StoreFiles.Part, List<Supplier<Extent>>> planned = new HashMap<>();
        for (StoreFiles.Part each : parts) {
            planned.put(each, new FilePlan(each, bundler).compacting(mustMove).withGrowth());
        }
        bundler.finish();
        Manifest index =
                new Manifest(lastObjectName, position, millis, millis, resolved(planned), followsErasure, history);
        check.run();
        // A new map leaves the previous generation's intact. It is assigned first, so that write() adds the index to
        // it.
        generationObjects = new ConcurrentHashMap<>(index.objects());
        write(lastObjectName.toString(), index.bytes());
        continueFrom(index);
        return new Generation(index, generationObjects);
    }

    /** Resets the bookkeeping to an index that the site now has. */
    private void continueFrom(Manifest index) {
        sent.clear();
        sent.putAll(index.files());
        compared.retainAll(sent.keySet());
        substituted.retainAll(sent.keySet());
        shifts.keySet().retainAll(sent.keySet());
        uploaded.clear();
        lostSiteObjects.clear();
        download.forgetObjects();
        tails = 0;
        garbageLeft = TOLERATED_GARBAGE + index.dataBytes() / 2;
        isRewritten = false;
        isOfOtherHistory = false;
        followsErasure = false;
    }

    /**
     * Selects the extents to send again: those in a tail, in a lost object, or in an object of which less than half is
     * used. After a rewrite or an erasure, any unused byte suffices.
     */
    private Predicate<Extent> mustMove(List<StoreFiles.Part> parts) {
        Map<String, Integer> used = parts.stream()
                .flatMap(each -> sentFile(each.name()).extents().stream())
                .distinct()
                .collect(Collectors.toMap(Extent::object, Extent::length, Integer::sum));
        int slack = isRewritten || followsErasure ? 1 : 2; // An object may be this many times its used bytes.
        return each -> each.object().endsWith(ObjectName.TAIL)
                || lostSiteObjects.contains(each.object())
                || slack * used.getOrDefault(each.object(), 0) < each.objectBytes();
    }

    private static SortedMap<String, ShippedFile> resolved(Map<StoreFiles.Part, List<Supplier<Extent>>> planned) {
        SortedMap<String, ShippedFile> files = new TreeMap<>();
        planned.forEach((part, extents) -> files.put(
                part.name(),
                new ShippedFile(
                        part.bytes(), extents.stream().map(Supplier::get).toList())));
        return files;
    }

    private void write(String object, byte[] bytes) throws IOException {
        if (!Terms.create(site, object, bytes)) {
            throw new IOException("something else has written " + object + "; give each store a site of its own");
        }
        generationObjects.put(object, List.of(Extent.of(object, bytes)));
        listener.progress();
    }

    /** The planned extents of one file in a shipment. Adjacent bytes that must be sent are merged into one extent. */
    private final class FilePlan {
        private final StoreFiles.Part part;
        private final Bundler bundler;
        /** Each supplier may be called once the bundler has finished. */
        private final List<Supplier<Extent>> extents = new ArrayList<>();
        /** The adjacent bytes that will form the next extent. */
        private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

        FilePlan(StoreFiles.Part part, Bundler bundler) {
            this.part = part;
            this.bundler = bundler;
        }

        /** Plans the file's existing extents. Those that must move, or are to be merged, are sent again. */
        FilePlan compacting(Predicate<Extent> mustMove) throws IOException {
            List<Extent> sentExtents = sentFile(part.name()).extents();
            int firstMerged = firstToMerge(sentExtents, mustMove);
            long at = 0;
            for (int i = 0; i < sentExtents.size(); i++) {
                Extent each = sentExtents.get(i);
                if (i >= firstMerged || mustMove.test(each)) {
                    send(reread(each, at));
                } else {
                    flushExtent();
                    extents.add(() -> each);
                }
                at += each.length();
            }
            return this;
        }

        /**
         * Returns the index from which the last extents are merged with the file's growth. A small extent is merged
         * with the bytes that follow it if they are of comparable size, so that a segment consists of few extents.
         */
        private int firstToMerge(List<Extent> sentExtents, Predicate<Extent> mustMove) {
            long followingBytes = part.end() - sentFile(part.name()).end();
            int first = sentExtents.size();
            while (first > 0) {
                Extent before = sentExtents.get(first - 1);
                if (!mustMove.test(before)
                        && before.length() > Math.min(MAX_MERGE_RATIO * followingBytes, SMALL_EXTENT)) {
                    break;
                }
                followingBytes += before.length();
                first--;
            }
            return first;
        }

        /**
         * Reads a shipped extent from the local file. Fetches it from the site instead if the local file has been
         * damaged or deleted since it was shipped.
         */
        private byte[] reread(Extent extent, long at) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(extent.length());
            try (DataFile file = folder.open(part.name())) {
                file.read(Math.max(0, localOffset(at)), bytes);
            } catch (NoSuchFileException gone) {
                return download.fetch(extent);
            }
            return extent.matches(bytes.array()) ? bytes.array() : download.fetch(extent);
        }

        /** Plans the bytes that the file has gained since it was last sent, and returns all planned extents. */
        List<Supplier<Extent>> withGrowth() throws IOException {
            for (long at = sentFile(part.name()).end(); at < part.end(); at += Bundler.LARGEST) {
                try (DataFile file = folder.open(part.name())) {
                    send(Extent.read(file, localOffset(at), (int) Math.min(Bundler.LARGEST, part.end() - at)));
                }
            }
            flushExtent();
            return extents;
        }

        private long localOffset(long offsetAtSite) {
            return offsetAtSite - shift(part.name());
        }

        private void send(byte[] bytes) throws IOException {
            if (pending.size() + bytes.length > Bundler.LARGEST) {
                flushExtent();
            }
            pending.writeBytes(bytes);
        }

        private void flushExtent() throws IOException {
            if (pending.size() > 0) {
                extents.add(bundler.add(pending.toByteArray()));
                pending.reset();
            }
        }
    }
}
