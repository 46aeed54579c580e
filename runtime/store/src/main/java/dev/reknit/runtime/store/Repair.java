package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The two kinds of repair of a store that nobody has open.
 *
 * <p>{@link #journal} keeps the records after the damage: it rewrites the segments of the log from their intact records
 * and from copies of the store (see {@code JournalRepair}). {@link #planJournal} predicts its effect.
 *
 * <p>{@link #of} makes a store openable by discarding as little as possible, and {@link #plan} predicts its effect.
 * Damaged snapshots are discarded. If an intact snapshot covers the damaged part of the log, only that part is
 * discarded; otherwise everything after the damage is discarded too. {@code RepairStep} makes that choice. Nothing is
 * deleted: discarded files, and copies of truncated ones, are <em>set aside</em> in the folder with the suffix
 * {@value #ASIDE}. This repair can be interrupted at any point and run again. It leaves a torn end of the log, which is
 * truncated when the store is next opened.
 *
 * @hidden Internal; not part of the API.
 */
public final class Repair {
    static final String ASIDE = ".damaged";

    private static final int CHUNK = 1 << 20;

    private final Folder folder;
    private final List<String> asideNames = new ArrayList<>();

    private Repair(Folder folder) {
        this.folder = folder;
    }

    /**
     * The result of a repair.
     *
     * @param before the verification before the repair
     * @param after the verification after it
     * @param setAside the names of the files that were discarded, or copied before truncation; empty if nothing was
     *     damaged
     */
    public record Report(StoreVerification before, StoreVerification after, List<String> setAside) {}

    /**
     * The planned effect of a repair.
     *
     * @param first the first position of the repaired log
     * @param last its last position; {@code first - 1} if no record is kept
     * @param files the files that will be discarded, or copied before truncation
     */
    public record Plan(long first, long last, List<String> files) {}

    /**
     * The result of {@link #journal}.
     *
     * @param lost the records that were found nowhere, as a map from the first position of each range to its last
     * @param last the position at which the journal ends
     * @param isEndKnown false if further records may have followed
     * @param files the segments that were rewritten
     */
    public record Journal(NavigableMap<Long, Long> lost, long last, boolean isEndKnown, List<String> files) {}

    // ---- rewriting a journal, with the help of copies

    /**
     * Rewrites the damaged and missing segments of a journal, keeping every record that it or a copy has intact.
     *
     * @param copies of the {@linkplain #haveSameHistory same history}, best first
     * @param from a position to which the journal is extended backwards; 0 for none
     * @param keys null if the journal is not encrypted, or altered records need not be detected
     */
    public static Journal journal(Folder folder, List<Folder> copies, long from, @Nullable KeyProvider keys)
            throws IOException {
        if (JournalRepair.hasLaterFormat(folder)) {
            throw new IOException("a newer Reknit has written it; repair it with that version");
        }
        return new JournalRepair(folder, copies, new StoreEncryption(keys), /* writes= */ true).run(from);
    }

    /** Returns the result that {@link #journal} would have, and changes nothing. */
    public static Journal planJournal(Folder folder, List<Folder> copies) throws IOException {
        return new JournalRepair(folder, copies, StoreEncryption.NONE, /* writes= */ false).run(0);
    }

    /** Returns whether an older and a newer copy of a store agree on the records that both have. */
    public static boolean haveSameHistory(Folder newer, Folder older) throws IOException {
        return RecordComparison.agree(newer, older);
    }

    /** Returns the id of a journal that may be damaged; 0 if no segment reveals it. */
    public static long id(Folder folder) throws IOException {
        FileHeader header = JournalRepair.typicalHeader(folder);
        return header == null ? 0 : header.id();
    }

    // ---- repairing snapshots

    /**
     * Returns whether a copy has an intact snapshot with the given name. Returns false if the store has a different
     * snapshot under that name.
     */
    public static boolean hasSameSnapshot(Folder store, Folder copy, String name) {
        try (DataFile copied = copy.open(name)) {
            FileHeader header = snapshotHeader(copied, name);
            if (store.list().contains(name)) {
                try (DataFile file = store.open(name)) {
                    FileHeader own = snapshotHeader(file, name);
                    if (own != null && !own.equals(header)) {
                        return false;
                    }
                }
            }
            return StoreLayout.verify(copy, name) == null;
        } catch (IOException | StoreException missingOrDamaged) {
            return false;
        }
    }

    /** Rewrites the header of a snapshot, if a single byte of it is wrong. */
    public static void correctHeader(Folder folder, String snapshot) throws IOException {
        try (DataFile file = folder.open(snapshot)) {
            FileHeader header = snapshotHeader(file, snapshot);
            if (header != null && FileHeader.read(file, header.kind(), header.number()) == null) {
                file.write(0, header.bytes());
                file.force();
            }
        }
    }

    private static @Nullable FileHeader snapshotHeader(DataFile file, String name) throws IOException {
        return FileHeader.readCorrected(
                file, FileHeader.Kind.SNAPSHOT, Long.parseLong(name.replace(Snapshot.SUFFIX, "")));
    }

    // ---- discarding damaged data

    /**
     * Returns the plan of {@link #of}, without changing anything.
     *
     * @param found the result of verifying the store
     * @throws StoreException if a file cannot be read
     */
    public static Plan plan(Folder folder, StoreVerification found) {
        try {
            RepairStep step = RepairStep.of(StoreVerification.scans(folder, RecordSelection.NOTHING), found.reach());
            List<String> files = new ArrayList<>(damagedSnapshots(found));
            step.targets().forEach(each -> files.add(each.name()));
            step.afterDamage().forEach(each -> files.add(each.name()));
            return new Plan(step.first(), step.last(), files);
        } catch (IOException e) {
            throw new StoreException("Cannot read the store in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /**
     * Repairs a store by discarding its damaged data.
     *
     * @param folder the folder of the store, which nobody else may have open
     * @throws StoreException if a file cannot be read or written; the store is then no more damaged than before
     */
    public static Report of(Folder folder) {
        return of(folder, List.of());
    }

    /** Repairs a store, after setting aside some files that the caller has replaced. */
    public static Report of(Folder folder, Collection<String> replaced) {
        try {
            Repair repair = new Repair(folder);
            for (String each : replaced) {
                repair.setAside(each);
            }
            StoreVerification before = StoreVerification.of(folder);
            if (before.isDamaged()) {
                RecoveryStart.delete(folder); // That note relies on snapshots that may be discarded now.
                repair.setAsideSnapshots(before);
                repair.repairLog(before);
                JournalBounds.reset(folder);
            }
            return new Report(before, StoreVerification.of(folder), repair.asideNames);
        } catch (IOException e) {
            throw new StoreException("Cannot repair the store in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    private void setAsideSnapshots(StoreVerification found) throws IOException {
        for (String each : damagedSnapshots(found)) {
            setAside(each);
        }
    }

    private static List<String> damagedSnapshots(StoreVerification found) {
        return found.flaws().stream()
                .map(Flaw::file)
                .filter(each -> each.endsWith(Snapshot.SUFFIX))
                .toList();
    }

    private void repairLog(StoreVerification found) throws IOException {
        RepairStep step = RepairStep.of(StoreVerification.scans(folder, RecordSelection.NOTHING), found.reach());
        // The newest segment goes first, so that an interrupted repair leaves a store that is still seen as damaged.
        for (int i = step.afterDamage().size() - 1; i >= 0; i--) {
            setAside(step.afterDamage().get(i).name());
        }
        switch (step.kind()) {
            case NOTHING -> {}
            case CUT_OFF -> cutOff(step.targets().get(0));
            case START_OVER -> startOver(step.targets(), step.first());
            case SET_ASIDE -> {
                for (SegmentScan each : step.targets()) {
                    setAside(each.name());
                }
            }
        }
    }

    /**
     * Starts a new segment at the position where the log must continue. Used if no remaining segment reaches that
     * position. The new segment is created before the old ones are set aside, so that a retry finds it and the folder
     * always has a segment.
     */
    private void startOver(List<SegmentScan> replaced, long next) throws IOException {
        // The new segment may get the name of the last old one, which is then copied instead of renamed.
        boolean overwritesLast = !replaced.isEmpty() && replaced.getLast().first() == next;
        if (overwritesLast) {
            String name = Segments.name(next);
            try (DataFile file = folder.open(name)) {
                copyAside(file, unusedName(name + ASIDE));
            }
        }
        Segments.deleteTemporary(folder);
        FileHeader header = header(replaced, next);
        Segments.publish(folder, Segments.prepare(folder, (int) header.extent()), header, null)
                .close();
        for (SegmentScan each : overwritesLast ? replaced.subList(0, replaced.size() - 1) : replaced) {
            setAside(each.name());
        }
    }

    /** Creates a header with the log id of the other segments, if that is known. */
    private static FileHeader header(List<SegmentScan> others, long first) {
        FileHeader known = null;
        for (SegmentScan each : others) {
            if (known == null) {
                known = each.header();
            }
        }
        long id = known == null ? StoreEncryption.randomId() : known.id();
        long bytes = known == null ? LogSettings.DEFAULTS.segmentBytes() : known.extent();
        return new FileHeader(FileHeader.Kind.SEGMENT, id, first, bytes, System.currentTimeMillis());
    }

    /** Zeroes a segment after its last valid record, and keeps a copy of the original. */
    private void cutOff(SegmentScan cut) throws IOException {
        long bytes = Objects.requireNonNull(cut.header()).extent();
        try (DataFile file = folder.open(cut.name())) {
            copyAside(file, unusedName(cut.name() + ASIDE));
            Segments.zero(file, cut.end(), bytes);
            file.force();
        }
        Environment.current().publish(StoreCode.REPAIR_JOURNAL_TRUNCATED.at(folder, cut.name(), cut.next() - 1));
    }

    private void copyAside(DataFile from, String name) throws IOException {
        try (DataFile to = folder.create(name)) {
            ByteBuffer bytes = ByteBuffer.allocateDirect(CHUNK);
            for (long at = 0; from.read(at, bytes.clear()) > 0; ) {
                int length = bytes.flip().remaining();
                to.write(at, bytes);
                at += length;
            }
            to.force();
        }
        folder.sync();
        asideNames.add(name);
    }

    private void setAside(String name) throws IOException {
        String aside = unusedName(name + ASIDE);
        folder.rename(name, aside);
        folder.sync();
        asideNames.add(aside);
        Environment.current().publish(StoreCode.REPAIR_FILE_QUARANTINED.at(folder, name, aside));
    }

    private String unusedName(String name) throws IOException {
        List<String> used = folder.list();
        String unused = name;
        for (int i = 2; used.contains(unused); i++) {
            unused = name + i;
        }
        return unused;
    }
}
