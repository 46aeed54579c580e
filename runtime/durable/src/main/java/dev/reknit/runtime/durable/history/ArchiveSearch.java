package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.BackupRepository.Details;
import dev.reknit.runtime.backup.BackupRepository.StoreState;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.JournalCopy;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files from which a store can be restored to a given time or journal position, among its backups and its
 * other copies. Each earlier restore has started a new branch of the journal, called a history.
 *
 * <p>A time selects the {@link History} that the store had at that time, even if a restore has abandoned it since. A
 * position selects the newest history that reaches it. A copy of a later history serves up to the position at which it
 * branches off.
 *
 * <p>For example, a store with history A is restored on Wednesday to position 100 of Monday, which begins history B. A
 * search for Tuesday selects A. A backup of B can supply the records up to 100, but only a copy of A has the rest.
 *
 * <p>There are two searches. {@link #before} finds the backups that an existing store continues, for a caller that
 * reads that store too. {@link #until} needs no such store. It selects the history, describes how far each backup or
 * copy follows it as a {@code Candidate}, and takes the first to which the journal has no gap, in this order:
 *
 * <ol>
 *   <li>a backup that reaches the moment;
 *   <li>another copy that reaches it, joined to the backups that it continues;
 *   <li>for a time that no backup reaches, the backup or copy that goes furthest.
 * </ol>
 *
 * <p>The <i>moment</i> is the time or position to restore to. To <i>reach</i> it is to have all records up to it.
 * A copy <i>leads to</i> a history if all its records belong to that history.
 *
 * <p>A journal may end with the mark of a clean close. The {@code position()} of a backup counts that mark, but its
 * {@code lastRecord()} does not, because the mark is not shipped.
 */
public final class ArchiveSearch {
    /** The number of positions that the mark of a clean close takes. */
    private static final int CLOSE_MARK = 1;

    /** The {@code asOf} of files that are known to have all calls up to the moment. */
    private static final Instant COMPLETE = Instant.MAX;

    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final BackupRepository backups;
    private final String source;
    private final Moment moment;
    private final @Nullable KeyProvider keys;
    private final List<Details> allBackups;

    /** By history id, a time at which the history was in use. It corrects a start time that is too late. */
    private final Map<Long, Instant> inUseAt = new HashMap<>();

    /**
     * A possible source of the last records to restore: either a backup or another copy.
     *
     * @param limit its last position that belongs to the selected history
     * @param asOf it has all calls of the selected history before this time
     */
    private record Candidate(
            History history,
            long limit,
            Instant asOf,
            @Nullable Backup backup,
            @Nullable JournalCopy copy) {
        Candidate limitedTo(long position, Instant time) {
            return new Candidate(history, position, time, backup, copy);
        }
    }

    public ArchiveSearch(BackupRepository backups, String source, Moment moment, @Nullable KeyProvider keys) {
        this.backups = backups;
        this.source = source;
        this.moment = moment;
        this.keys = keys;
        this.allBackups = Archive.detailsOf(backups, source);
        allBackups.forEach(each ->
                inUseAt.putIfAbsent(each.info().history().id(), each.backup().begun()));
    }

    /**
     * Finds the files up to the moment. If that is a time that no copy reaches, finds the files that go furthest.
     *
     * @param others further copies of the same store, whose journals may continue the backups
     * @param historyName the name of the history of the moment; null to select it
     * @throws StoreException if the journal up to the moment has a gap, or two histories were in use at that time
     */
    public Archive until(List<JournalCopy> others, @Nullable String historyName) throws IOException {
        if (allBackups.isEmpty()) {
            throw Archive.nowhere(backups, source, moment, "there is no backup of it");
        }
        others.forEach(this::correctStartTimes);
        List<CopyInfo> infos = others.stream().map(JournalCopy::info).toList();
        History selected = historyName == null ? requireUnique(select(infos)) : named(historyName, infos);
        Archive found = openBest(candidates(selected, others));
        if (found == null) {
            throw Archive.nowhere(
                    backups, source, moment, "the journal between the preceding backup and that moment is incomplete");
        }
        return found;
    }

    /** Fills {@link #inUseAt} from the times in a copy's journal, if its history seems to begin after the moment. */
    private void correctStartTimes(JournalCopy copy) {
        if (!moment.isTime() || hasBegun(copy)) {
            return;
        }
        // The ids of the copy's histories, by the position after which each begins.
        NavigableMap<Long, Long> ids = new TreeMap<>();
        copy.info().history().branches().forEach(each -> ids.put(each.position(), each.id()));
        try {
            StoreView view = StoreView.of(copy.files(), keys);
            view.read(Math.max(view.first(), ids.firstKey() + 1), JournalRecord.reader(record -> {
                Map.Entry<Long, Long> branch = ids.lowerEntry(record.position());
                // The restore of one object copies its commands with their original times.
                if (branch != null && record.millis() != 0 && !(record instanceof JournalRecord.Call)) {
                    inUseAt.merge(
                            branch.getValue(),
                            Instant.ofEpochMilli(record.millis()),
                            BinaryOperator.minBy(Comparator.naturalOrder()));
                }
            }));
        } catch (StoreException damaged) {
            // The restore reports the damage if it needs this copy.
        }
    }

    private boolean precedesMoment(Backup backup) {
        return moment.isBefore(backup);
    }

    private boolean followsMoment(Backup backup) {
        return moment.isBehind(backup);
    }

    // ---- selecting the history

    /** Returns whether the history of a copy that was passed to {@link #until} had begun at the moment. */
    public boolean hasBegun(JournalCopy copy) {
        return !correctedStart(copy.info().history()).isAfter(moment.time());
    }

    /**
     * Returns the start of a history for comparisons with the moment's time: the recorded start, or an earlier time at
     * which it was in use. The recorded start is by the clock of the host that began the history, which may be ahead.
     */
    private Instant correctedStart(History history) {
        return Collections.min(List.of(history.began(), inUseAt.getOrDefault(history.id(), Instant.MAX)));
    }

    private static String name(History history) {
        return history.id() == 0 ? "original" : history.toString();
    }

    private History named(String name, List<CopyInfo> others) {
        return Stream.concat(allBackups.stream().map(Details::info), others.stream())
                .flatMap(each -> each.history().lineage().stream())
                .filter(each -> name(each).equals(name))
                .findFirst()
                .orElseThrow(() -> Archive.nowhere(backups, source, moment, "it has no history " + name));
    }

    /** Returns the history that the moment belongs to. */
    private History select(List<CopyInfo> others) {
        List<CopyInfo> infos = Stream.concat(allBackups.stream().map(Details::info), others.stream())
                .toList();
        if (!moment.isTime()) {
            return selectByPosition(infos);
        }
        List<History> begun = infos.stream()
                .map(CopyInfo::history)
                .distinct()
                .flatMap(history -> history.lineage().stream())
                .filter(each -> !correctedStart(each).isAfter(moment.time()))
                .toList();
        return latest(begun, this::correctedStart);
    }

    private History selectByPosition(List<CopyInfo> infos) {
        History named = ofNamedBackup();
        if (named != null) {
            return named;
        }
        List<History> reaching = infos.stream()
                .filter(each -> each.lastRecord() + CLOSE_MARK >= moment.position())
                .map(CopyInfo::history)
                .distinct()
                .toList();
        return latest(reaching, History::began); // Start times are corrected only against the time of a moment.
    }

    /** Returns the history that no other has replaced. Clocks decide only if there are several. */
    private static History latest(List<History> histories, Function<History, Instant> began) {
        Set<Long> replaced = new HashSet<>();
        histories.forEach(each -> replaced.addAll(each.predecessors()));
        return histories.stream()
                .filter(each -> !replaced.contains(each.id()))
                .max(Comparator.comparing(began))
                .orElse(History.ORIGINAL);
    }

    /** Returns the history of the backup whose end the moment is; null if there is no such backup. */
    private @Nullable History ofNamedBackup() {
        return allBackups.stream()
                .filter(each -> Moment.of(each.backup()).equals(moment))
                .map(each -> each.info().history())
                .findFirst()
                .orElse(null);
    }

    /**
     * Throws if a backup shows that an earlier history may have gone on beyond the moment, as it does if the original
     * keeps running after a restore to another folder.
     */
    private History requireUnique(History selected) {
        if (!moment.isTime()) {
            return selected;
        }
        Map<Long, Long> lastRecordByHistory = new HashMap<>();
        for (Details each : allBackups) {
            CopyInfo info = each.info();
            Long before = lastRecordByHistory.put(info.history().id(), info.lastRecord());
            // A backup without new records does not show that its history was still in use.
            boolean hasGrown = before == null || before < info.lastRecord();
            if (hasGrown && isOfRivalHistory(each, selected)) {
                throw new StoreException(
                        "Nothing was restored: two histories of " + source
                                + " may have been in use at that time. Backup "
                                + each.backup().number() + " continues history " + name(info.history()) + ", although "
                                + name(selected) + " had begun. Choose one with --history.",
                        null);
            }
        }
        return selected;
    }

    /**
     * Returns whether a backup of an earlier history began after the moment, and has records that the selected history
     * lacks. The backup that a restore makes of the store it replaces is no such evidence.
     */
    private boolean isOfRivalHistory(Details backup, History selected) {
        return isEarlier(backup.info().history(), selected)
                && !backup.backup().isOfReplacedStore()
                && followsMoment(backup.backup())
                && !backup.info().leadsTo(selected);
    }

    /** Returns whether one history precedes another. Clocks decide only if neither has replaced the other. */
    private static boolean isEarlier(History one, History other) {
        return other.predecessors().contains(one.id())
                || (!one.predecessors().contains(other.id()) && one.began().isBefore(other.began()));
    }

    // ---- selecting the source of the last records

    /** Returns the copies that have records of a history and none of an abandoned one, the backups first. */
    private List<Candidate> candidates(History selected, List<JournalCopy> others) {
        List<Candidate> candidates = new ArrayList<>();
        for (Details each : allBackups) {
            Backup backup = each.backup();
            if (isOutdated(each, others)) {
                continue;
            }
            addCandidate(
                    candidates,
                    selected,
                    each.info(),
                    new Candidate(each.info().history(), backup.position(), backup.begun(), backup, null));
        }
        for (JournalCopy each : others) {
            addCandidate(
                    candidates,
                    selected,
                    each.info(),
                    new Candidate(each.info().history(), each.info().lastRecord(), each.asOf(), null, each));
        }
        return candidates;
    }

    /**
     * Returns whether a backup is of a replaced store, and another backup or copy has later records of its history.
     * That store then lacked calls, as a volume snapshot does.
     */
    private boolean isOutdated(Details backup, List<JournalCopy> others) {
        // The close mark is counted, so that a copy with nothing more than that mark does not seem to go further.
        CopyInfo withCloseMark = new CopyInfo(
                backup.info().history(), backup.backup().position(), /* copyId= */ null, /* isRecorded= */ true);
        return backup.backup().isOfReplacedStore() && SourceCopies.isBehind(withCloseMark, allBackups, others);
    }

    /** Adds a copy, limited to the part that it shares with the selected history. Skips an unrelated copy. */
    private void addCandidate(List<Candidate> candidates, History selected, CopyInfo info, Candidate unlimited) {
        History.Branch branch = info.history().leaving(selected);
        if (branch != null) { // The copy is of a later history, which leaves the selected one at this branch.
            candidates.add(unlimited.limitedTo(branch.position(), branch.asOf()));
        } else if (info.history().id() == selected.id()) {
            candidates.add(unlimited);
        } else if (info.leadsTo(selected)) {
            // An ancestor says nothing about the calls after the selected history began.
            Instant asOf = Collections.min(List.of(unlimited.asOf, correctedStart(selected)));
            candidates.add(unlimited.limitedTo(unlimited.limit, asOf));
        }
    }

    /** Tries the candidates in the order of the class comment. Returns null if the journal to each has a gap. */
    private @Nullable Archive openBest(List<Candidate> candidates) throws IOException {
        List<Candidate> reaching = candidates.stream().filter(this::reaches).toList();
        Archive found = ofBackups(reaching);
        if (found == null) {
            found = openFirst(
                    reaching.stream().filter(each -> each.copy != null).toList());
        }
        if (found == null && moment.isTime() && reaching.stream().allMatch(each -> each.backup == null)) {
            found = openFirst(furthestFirst(candidates));
        }
        return found;
    }

    private @Nullable Archive openFirst(List<Candidate> candidates) throws IOException {
        for (Candidate each : candidates) {
            Archive opened = open(each);
            if (opened != null) {
                return opened;
            }
        }
        return null;
    }

    private boolean reaches(Candidate candidate) {
        return moment.isTime() ? candidate.asOf.isAfter(moment.time()) : candidate.limit >= moment.position();
    }

    /** Returns the files that end with one of the given backups; null if the journal to each has a gap. */
    private @Nullable Archive ofBackups(List<Candidate> reaching) {
        Map<Long, List<Candidate>> byHistory = reaching.stream()
                .filter(each -> each.backup != null)
                .collect(Collectors.groupingBy(each -> each.history.id(), LinkedHashMap::new, Collectors.toList()));
        for (List<Candidate> ofOneHistory : byHistory.values()) {
            Set<Backup> wanted = ofOneHistory.stream().map(Candidate::backup).collect(Collectors.toSet());
            StoreState state = backups.findStore(source, this::precedesMoment, wanted::contains);
            if (state != null) {
                long limit =
                        ofOneHistory.stream().mapToLong(Candidate::limit).max().orElseThrow();
                return Archive.of(state, moment, ofOneHistory.get(0).history, keys)
                        .reaching(limit, COMPLETE);
            }
        }
        return null;
    }

    /** Returns the newest backup of each history and the copies that were not tried yet, by descending position. */
    private List<Candidate> furthestFirst(List<Candidate> candidates) {
        Map<Long, Candidate> newest = new LinkedHashMap<>();
        candidates.stream().filter(each -> each.backup != null).forEach(each -> newest.put(each.history.id(), each));
        return Stream.concat(
                        newest.values().stream(),
                        candidates.stream().filter(each -> each.copy != null && !reaches(each)))
                .sorted(Comparator.comparingLong(Candidate::limit)
                        .thenComparing(Candidate::asOf)
                        .reversed())
                .toList();
    }

    /** Returns the files that end with a copy; null if the journal to it has a gap. */
    private @Nullable Archive open(Candidate candidate) throws IOException {
        StoreState state = candidate.copy == null
                ? backups.findStore(source, this::precedesMoment, Objects.requireNonNull(candidate.backup)::equals)
                : continuedBy(candidate.copy);
        if (state == null) {
            return null;
        }
        return Archive.of(state, moment, candidate.history, keys)
                .reaching(candidate.limit, reaches(candidate) ? COMPLETE : candidate.asOf);
    }

    /** Joins a copy to the backups that it continues; returns null if it is damaged, or continues none. */
    private @Nullable StoreState continuedBy(JournalCopy copy) throws IOException {
        StoreView view;
        try {
            view = StoreView.of(copy.files(), keys);
        } catch (StoreException damagedSite) {
            return null;
        }
        Archive earlier = leadingTo(view, copy.info().history());
        return earlier == null ? null : JoinedFolder.join(earlier.state(), copy.files());
    }

    // ---- continuing into an existing store

    /**
     * Finds the backed-up files that a store's own journal continues. Returns null if a part of the journal is in
     * neither the backups nor the store, or if a restore has abandoned the calls up to the moment.
     */
    public @Nullable Archive before(Store store, @Nullable String historyName) throws IOException {
        Folder files = Objects.requireNonNull(store.files());
        History own = History.of(files);
        correctStartTimes(new JournalCopy(
                files, new CopyInfo(own, store.durable(), /* copyId= */ null, /* isRecorded= */ true), COMPLETE));
        boolean isAbandoned =
                historyName == null ? isAbandonedBy(own, store.durable()) : !historyName.equals(name(own));
        Archive found = isAbandoned ? null : leadingTo(store, own);
        return found == null ? null : found.reaching(NO_LIMIT, COMPLETE);
    }

    /** Returns whether the moment lies on a branch that the store's own history has left. */
    private boolean isAbandonedBy(History own, long position) {
        if (!moment.isTime()) {
            // A position is ambiguous, unless it is the end of a backup. The store must share the records of that one.
            History named = ofNamedBackup();
            return named != null && own.sharedWith(named) < moment.position() - CLOSE_MARK;
        }
        History selected = select(List.of(new CopyInfo(own, position, /* copyId= */ null, /* isRecorded= */ true)));
        History.Branch branch = own.leaving(selected);
        if (branch == null) {
            // The selected history is no ancestor of the store's. It counts if it is another one, and the store's
            // history began only after the moment.
            return selected.id() != own.id() && correctedStart(own).isAfter(moment.time());
        }
        // The store descends from the selected history. It lacks calls if it is not known to have inherited all of them
        // up to the moment, and a backup shows that the selected history went on beyond the branch.
        return !branch.asOf().isAfter(moment.time())
                && allBackups.stream()
                        .map(Details::info)
                        .anyMatch(each -> each.history().id() == selected.id() && !each.leadsTo(own));
    }

    /** Returns the files up to the newest backup that a store's journal continues; null if there is none. */
    private @Nullable Archive leadingTo(Store store, History history) throws IOException {
        List<Details> lineage = allBackups.stream()
                .filter(each -> each.info().leadsTo(history) && !isOutdated(each, List.of()))
                .toList();
        // Go back through the backups that leave no gap before the store's first record. If the records of one differ
        // from the store's, try an older one, but none beyond the last backup before the moment.
        for (int i = lineage.size() - 1; i >= 0 && lineage.get(i).backup().position() + 1 >= store.first(); i--) {
            Backup last = lineage.get(i).backup();
            StoreState state = backups.findStore(source, this::precedesMoment, last::equals);
            if (state == null) {
                return null;
            }
            Archive archive = Archive.of(state, moment, history, keys);
            if (archive.leadsTo(store, lineage.get(i).info().lastRecord())) {
                return archive;
            }
            archive.close();
            if (precedesMoment(last)) {
                return null;
            }
        }
        return null;
    }
}
