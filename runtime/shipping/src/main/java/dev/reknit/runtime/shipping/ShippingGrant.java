package dev.reknit.runtime.shipping;

import dev.reknit.runtime.shipping.Terms.Term;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyAudit;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.SmallFiles;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The right of one store to ship to one site. A {@link StoreFailedException} from this class means that the store does
 * not have this right, and must stop. Only one thread begins terms; any thread may confirm them.
 *
 * <p>A <i>term</i> is one holder's period of shipping; see {@link Terms}. Its <i>token</i> is its sequence number, and
 * its <i>claim</i> a random id, by which the store's {@link ShippingGrantFile} recognizes the term as its own. The
 * <i>guard</i> describes the quorum lease that the holder needs, if any. A {@link History} is one line of a store's
 * journal; a restore or a takeover branches off a new one. A term is <i>lost</i> if the site shows only its token.
 * Throughout, {@code last} is the last term at the site, and {@code index} the newest list of the files there.
 *
 * <p>A restore records in the grant file how far it has <i>seen</i> each history, and so which records it abandons on
 * purpose. {@code seen()} is null after a restore by an earlier release, which counts as having seen everything.
 *
 * <p>{@link #begin} creates the next term after three checks:
 *
 * <ol>
 *   <li>{@link #check}: the last term is the store's own, or the store was restored as the successor of the one that
 *       the site has.
 *   <li>{@link #reconcileRecords}: the store has all records of the site, or its restore has seen the missing ones.
 *       This step also sets the position from which shipping continues, or the {@link #cut}.
 *   <li>{@link #checkIsAbandoned}: no process that runs on a copy of this folder still holds the last term.
 * </ol>
 *
 * <p>During the term, {@link #confirm} checks that no later term exists, and {@link #beat} shows that the holder is
 * alive.
 */
final class ShippingGrant {
    /** The name of the object that an operator creates to confirm that the site is empty because its data was lost. */
    private static final String REFILL = "refill";

    static final String GONE =
            "the shipped data is gone; mount it, or if it is lost, put an empty file named " + REFILL + " there";

    /** A holder that has no heartbeat object, and has shipped nothing for this long, is not waited for. */
    private static final Duration LONG_AGO = Duration.ofMinutes(10);

    private static final long NO_CUT = -1;

    private final Site site;
    private final Terms terms;
    private final Folder folder;
    private final Terms.Guard guard;
    private final Duration heartbeatInterval;
    private final Clock clock;
    private final ShippingRefusals refusals;
    /** Identifies this folder on this machine in heartbeats, to distinguish it from a copy. */
    private final String place;

    /** Distinguishes this store from its copies. A successor adopts the id of the last holder. */
    private volatile String copyId;

    private volatile History history;
    private volatile boolean isSynchronous;
    private volatile @Nullable KeyProvider keys;
    private ShippingListener listener = () -> {};

    // ---- Changed under this object's monitor

    private ShippingGrantFile shippingGrantFile;
    private long shippedPosition;
    private long shippedMillis;

    /** The number of erasures that have begun since the store was opened. */
    private long erasures;

    // ---- Set by reconcileRecords, for the term that is about to begin

    /**
     * The last position that the store shares with the history that it replaces at the site, or {@link #NO_CUT} if it
     * replaces none.
     */
    private long cut = NO_CUT;

    /** The position up to which the site had that history. */
    private long abandonedUpTo;

    /**
     * Creates the shipping grant of a store that was just opened, without contacting the site.
     *
     * @param position the end of its log
     */
    ShippingGrant(Site site, Folder folder, long position, Terms.Guard guard, Duration heartbeatInterval, Clock clock)
            throws IOException {
        this.site = site;
        this.terms = new Terms(site);
        this.folder = folder;
        this.guard = guard;
        this.heartbeatInterval = heartbeatInterval;
        this.clock = clock;
        refusals = new ShippingRefusals(folder.toString(), site);
        place = place(folder);
        copyId = StoreLayout.copyId(folder);
        history = History.of(folder);
        shippingGrantFile = ShippingGrantFile.in(folder);
        if (isRestored() && !shippingGrantFile.ending().isEmpty()) {
            shippingGrantFile = ShippingGrantFile.NONE.withSeen(
                    shippingGrantFile.seen()); // The store that had to stop has been replaced.
        }
        if (!shippingGrantFile.ending().isEmpty()) { // The grant file says why the store has stopped permanently.
            throw new StoreFailedException(shippingGrantFile.ending(), null);
        }
        if (!isNew()) {
            updateShippingGrantFile(known -> known.resumed(position));
        }
    }

    /** Whether the store has never reached a site. */
    boolean isNew() {
        return shippingGrantFile().token() == 0;
    }

    History history() {
        return history;
    }

    /** Whether the store was restored, and has not begun a term since. */
    private boolean isRestored() {
        return history.isPromotedSince(shippingGrantFile().history());
    }

    /** Declares, before the first term, that no call is acknowledged before the site has it. */
    void shipSynchronously() {
        isSynchronous = true;
    }

    /** Sets, before the first term, the keys with which the journal at the site can be read. */
    void useKeys(@Nullable KeyProvider provider) {
        keys = provider;
    }

    // ---- Beginning a term

    /** Begins the next term at the site. Checks again and retries if another process takes that token first. */
    Term begin(ShippingListener observer) throws IOException {
        listener = observer;
        boolean hasShippedThere = shippingGrantFile().site().equals(site.toString());
        if (!hasShippedThere) {
            site.prepare();
        }
        while (true) {
            Term last = check();
            if (last != null) {
                prepareToFollow(last);
            } else {
                // An unmounted folder looks empty too, and anything written there would stay on the local disk.
                if (hasShippedThere && site.read(REFILL) == null) {
                    throw new IOException(GONE);
                }
                shippedNothing();
            }
            Term term = claimTermAfter(last);
            if (terms.begin(term)) {
                updateShippingGrantFile(known -> known.holding(term, site, history));
                if (last == null) {
                    site.delete(REFILL);
                } else if (replacesHistoryAtSite()) {
                    recordCut(term);
                }
                sendHeartbeat(term, /* isLast= */ false);
                return term;
            }
        }
    }

    private void prepareToFollow(Term last) throws IOException {
        reconcileRecords(last);
        if (mayBelongToAnotherProcess(last)) {
            checkIsAbandoned(last);
        }
        if (!shippingGrantFile().owns(last)) {
            becomeSuccessor(last);
        }
    }

    /**
     * Returns the next term, which the site does not have yet. Records its claim first, so that the term is recognized
     * as this store's after a crash. The last term counts as this store's from now on too.
     */
    private Term claimTermAfter(@Nullable Term last) throws IOException {
        long token = 1 + (last == null ? shippingGrantFile().token() : last.token());
        Term term = new Term(token, new SecureRandom().nextLong(), /* isTakeover= */ false, holder(folder), guard);
        updateShippingGrantFile(known -> {
            ShippingGrantFile withLast = last == null || last.isLost() ? known : known.claiming(last.claim());
            return withLast.claiming(term.claim());
        });
        return term;
    }

    /** Makes a store that was restored to another folder the successor of the last holder, and of its backups. */
    private void becomeSuccessor(Term last) throws IOException {
        Heartbeat beat = Heartbeat.latest(site, last.token());
        if (beat != null) {
            StoreLayout.setCopyId(folder, beat.copyId());
            copyId = beat.copyId();
        }
        // The last holder may have run after the restore.
        if (beat != null && beat.sentMillis() > history.began().toEpochMilli()) {
            history = history.beginningNow();
            history.saveIn(folder);
        }
    }

    /** Records at the site where the replaced history is cut, and reports the records that are abandoned. */
    private void recordCut(Term term) throws IOException {
        terms.cut(term.token(), cut);
        if (abandonedUpTo > cut) {
            listener.abandoned("the records from position " + (cut + 1) + " to " + abandonedUpTo
                    + " stay there for ship.grace; see reknit generations");
        }
    }

    private boolean replacesHistoryAtSite() {
        return cut >= 0;
    }

    // ---- Check 1: whose store the site has

    /**
     * Returns the last term at the site, or null if the site is empty. Throws if that term does not belong to this
     * store.
     */
    @Nullable
    Term check() throws IOException {
        Term last = terms.last();
        if (last == null || shippingGrantFile().owns(last)) {
            return last;
        }
        Download download = new Download(site, ObjectName.STORE);
        // Another holder has the last term. Only a restored or a new store has to be compared with the data.
        Manifest index = isRestored() || isNew() ? download.newestIndex() : null;
        if (index != null && isCopyOf(last, download, index)) {
            throw refusals.copyOfShippedStore(last);
        }
        if (index != null && isRestored() && supersedesTheSite(download, index)) {
            return last; // The restore has made this store the successor.
        }
        rejectUnreplacedHistory(download, index);
        throw displacedOrForeign(last);
    }

    /** Returns the failure for a store that was taken over if it once had a term here, and otherwise is a stranger. */
    private StoreFailedException displacedOrForeign(Term last) throws IOException {
        Term next = terms.read(shippingGrantFile().token() + 1);
        boolean hadTermThere =
                shippingGrantFile().owns(terms.read(shippingGrantFile().token()));
        if (!hadTermThere) {
            return refusals.anotherStore(last);
        }
        return takenOver(next == null || shippingGrantFile().owns(next) ? last : next);
    }

    /** Returns whether this is a copy of the store at the site, which no restore has declared its successor. */
    private boolean isCopyOf(Term last, Download download, Manifest index) throws IOException {
        Map<Long, Long> seen = shippingGrantFile().seen();
        boolean hasRestoreSeenSite = isRestored()
                && (seen == null || seen.containsKey(index.history().id()));
        if (hasRestoreSeenSite) {
            return false;
        }
        Heartbeat beat = Heartbeat.latest(site, last.token());
        return !copyId.equals(beat == null ? "" : beat.copyId()) && isSameStore(download, index);
    }

    /** Returns whether the site has this store, in a history that a restore has replaced with the store's own. */
    private boolean supersedesTheSite(Download download, Manifest index) throws IOException {
        // The grant file names the folder's former history, even if an interrupted restore has deleted the history
        // files.
        boolean wasInThisFolder =
                isRestored() && index.history().id() == shippingGrantFile().history();
        return (wasInThisFolder || history.supersedes(index.history())) && isSameStore(download, index);
    }

    /** Throws if this store was restored, and the site has it in a history that the restore has not replaced. */
    private void rejectUnreplacedHistory(Download download, @Nullable Manifest index) throws IOException {
        if (index != null && isRestored() && index.history().id() != history.id() && isSameStore(download, index)) {
            throw refusals.unreplacedHistory(index.history());
        }
    }

    private boolean isSameStore(Download download, Manifest index) throws IOException {
        return StoreLayout.id(new ShippedFolder(download, index.files())) == StoreLayout.id(folder);
    }

    // ---- Check 2: which records the site has

    /**
     * Rejects this store if shipping it would remove data that the site has, unless a restore has asked for that. Sets
     * {@link #cut}, {@link #abandonedUpTo} and the shipped position, which check 3 and {@link #begin} read.
     */
    private void reconcileRecords(Term last) throws IOException {
        Download download = new Download(site, ObjectName.STORE);
        Heartbeat beat = Heartbeat.read(site, last.token());
        Manifest state = download.latestIfWhole(reportedByTheUpload -> {});
        // If the latest state is damaged, an index may still show its history, and the heartbeat its last position.
        Manifest index = state == null ? download.newestIndex() : state;
        long siteEnd = Math.max(state == null ? 0 : state.position(), beat == null ? 0 : beat.position());
        if (index != null) {
            adoptHistoryIfUnknown(index);
        }
        // The last position up to which the journal at the site and this store's have the same history.
        long lastCommon = index == null ? Long.MAX_VALUE : history.sharedWith(index.history());
        cut = NO_CUT;

        boolean isReplacement = index == null ? isRestored() : supersedesTheSite(download, index);
        if (isReplacement) {
            rejectUnseenRecords(download, index, lastCommon, siteEnd);
            replaceAfter(lastCommon, siteEnd);
        } else {
            rejectIfBehind(download, index, lastCommon, siteEnd);
            continueAt(siteEnd, last, download, state);
        }
    }

    /** Lets a restored store replace the history at the site, after the position that the two share. */
    private void replaceAfter(long lastCommon, long siteEnd) {
        cut = Math.min(lastCommon, siteEnd);
        abandonedUpTo = siteEnd;
        shippedNothing();
    }

    /**
     * Throws unless the store has all records of the site. Only those count that it had when it was opened after its
     * last term ({@code resumedAt}), since it may have written other records at the later positions.
     */
    private void rejectIfBehind(Download download, @Nullable Manifest index, long lastCommon, long siteEnd)
            throws IOException {
        if (siteEnd > Math.min(lastCommon, shippingGrantFile().resumedAt())) {
            rejectUnreplacedHistory(download, index);
            throw refusals.olderCopy(
                    siteEnd, Math.min(lastCommon, shippingGrantFile().resumedAt()));
        }
    }

    /** Continues the journal at the site. {@code state} is the latest state there; null if it is damaged or missing. */
    private void continueAt(long siteEnd, Term last, Download download, @Nullable Manifest state) throws IOException {
        // A lost term has no claim, so only the store's id shows that the data is this store's.
        if (last.isLost() && state != null && !isSameStore(download, state)) {
            throw refusals.anotherStoreOfUnknownHolder();
        }
        if (state != null && state.position() < siteEnd) {
            listener.siteDamage("the shipments after position " + state.position() + " are missing");
        }
        shipped(siteEnd, state == null ? 0 : state.millis());
    }

    /** Takes the history from the site if the folder's own is unknown, and the grant file names that of the site. */
    private void adoptHistoryIfUnknown(Manifest index) throws IOException {
        if (History.isUnknown(folder)
                && index.history().id() == shippingGrantFile().history()) {
            history = index.history();
            history.saveIn(folder);
        }
    }

    /** Throws if the site has records that the restored store lacks, and that its restore has not seen. */
    private void rejectUnseenRecords(Download download, @Nullable Manifest index, long lastCommon, long siteEnd) {
        Map<Long, Long> seen = shippingGrantFile().seen();
        if (seen == null || index == null) {
            return;
        }
        long lastAccounted =
                Math.max(lastCommon, seen.getOrDefault(index.history().id(), 0L));
        if (siteEnd <= lastAccounted) {
            return;
        }
        // If the heartbeat is ahead of the shipped state, the last records cannot be inspected.
        if (index.position() < siteEnd || hasChangesAfter(lastAccounted, new ShippedFolder(download, index.files()))) {
            throw refusals.unseenCalls(lastAccounted + 1, siteEnd);
        }
    }

    /** Returns whether a journal may have more after a position than the records that a restart leaves. */
    private boolean hasChangesAfter(long position, Folder files) {
        try {
            return CopyAudit.all().stream().allMatch(each -> each.hasChangesAfter(position, files, keys));
        } catch (StoreException unreadable) {
            return true;
        }
    }

    // ---- Check 3: whether the last holder is still running

    /**
     * Returns whether the last term may belong to a process that runs on a copy of this folder, since a copy has the
     * same grant file. The last holder is known to be gone if it used this very folder, which this process has locked,
     * or if it needed the lease that this process now holds.
     */
    private boolean mayBelongToAnotherProcess(Term last) throws IOException {
        boolean isOwnAttempt = shippingGrantFile().owns(last)
                && last.token() > shippingGrantFile().token();
        boolean isExcludedByLease = guard.exists() && last.guard().exists();
        // A running store ships only in a term that it has begun and recorded in its grant file, so neither in that of
        // a takeover nor in a mere attempt.
        if (last.isTakeover() || isOwnAttempt || isExcludedByLease) {
            return false;
        }
        Heartbeat beat = Heartbeat.read(site, last.token());
        if (beat != null) {
            return !beat.place().equals(place);
        }
        // Without a heartbeat, a holder elsewhere is suspected only if it has shipped recently. The time of that is not
        // recorded if its history is being replaced.
        return !ranInThisFolder(last)
                && (replacesHistoryAtSite() || clock.instant().toEpochMilli() - shippedMillis < LONG_AGO.toMillis());
    }

    /** Returns whether the description of a term's holder, as {@link #holder} writes it, names this folder and host. */
    private boolean ranInThisFolder(Term term) {
        return term.holder().startsWith(folder + " (") && term.holder().contains(" on " + SharedFiles.thisHost() + ",");
    }

    /** Throws if the last holder is alive. Otherwise checks the site again, since it may have shipped meanwhile. */
    private void checkIsAbandoned(Term last) throws IOException {
        if (Heartbeat.isAlive(site, last.token(), clock, listener)) {
            throw refusals.copyOfRunningStore(last);
        }
        reconcileRecords(last);
    }

    private static String place(Folder folder) throws IOException {
        return folder instanceof DiskFolder disk
                ? SharedFiles.thisHost() + " " + folder + " "
                        + Files.readAttributes(disk.path(), BasicFileAttributes.class)
                                .fileKey() + " " + boot()
                : folder.toString();
    }

    static String holder(Folder folder) {
        return folder + " (" + SharedFiles.thisProcess() + ")";
    }

    /**
     * Returns an identifier of the current boot of the operating system. A cloned machine has the same host name, path
     * and inode as the original, but a different boot identifier.
     */
    static String boot() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        } catch (IOException notLinux) {
            // Identify the system by the start time of process 1. If that is unreadable, use this process, so that no
            // other process is assumed to run on the same system.
            ProcessHandle first = ProcessHandle.of(1)
                    .filter(each -> each.info().startInstant().isPresent())
                    .orElse(ProcessHandle.current());
            return first.pid() + " " + first.info().startInstant().orElse(Instant.EPOCH);
        }
    }

    // ---- During a term

    /**
     * Returns whether a takeover is guaranteed to include everything shipped in the given term so far.
     *
     * @return false if the store must begin another term, because the site was emptied or one of the store's own
     *     earlier attempts to begin a term arrived late
     */
    boolean confirm(Term term) throws IOException {
        Term next = terms.readObject(term.token() + 1);
        if (!term.equals(terms.readObject(term.token()))) {
            // The term's own object is missing, damaged or replaced. Write it again, unless a later term exists.
            return next == null && renew(term);
        }
        if (next != null && !shippingGrantFile().owns(next)) {
            throw takenOver(next);
        }
        return next == null; // A next term is then a late attempt of this store.
    }

    /**
     * Rewrites a term's object after it has expired or been damaged, provided that no other term has begun at the site.
     * Returns whether the object was rewritten.
     */
    private boolean renew(Term term) throws IOException {
        Term last = terms.last();
        if (!term.equals(last) && !Term.lost(term.token()).equals(last)) {
            return false;
        }
        terms.renew(term);
        listener.siteDamage("term-" + term.token() + " is damaged or missing");
        return true;
    }

    /** Records in the grant file that another holder has displaced this store, and returns the exception. */
    private StoreFailedException takenOver(Term by) {
        String why = refusals.whyTakenOver(by);
        try {
            updateShippingGrantFile(known -> known.ended(why));
            return new StoreFailedException(why, null);
        } catch (IOException unwritten) {
            return new StoreFailedException(why, unwritten);
        }
    }

    /** Sends a heartbeat if the given term is still valid, and returns whether it is valid. */
    boolean beat(Term term, boolean isLast) throws IOException {
        // One listing of the site usually suffices; only otherwise are the terms read.
        boolean holds = terms.isLast(term) || (confirm(term) && term.equals(check()));
        if (holds) {
            sendHeartbeat(term, isLast);
        }
        return holds;
    }

    private void sendHeartbeat(Term term, boolean isLast) throws IOException {
        boolean letsRunsResume = isSynchronous && hasWorkflowMark();
        Heartbeat beat;
        synchronized (this) {
            beat = new Heartbeat(
                    term,
                    place,
                    clock.instant().toEpochMilli(),
                    heartbeatInterval,
                    shippedPosition,
                    shippedMillis,
                    isLast,
                    letsRunsResume,
                    copyId);
        }
        beat.send(site);
    }

    private boolean hasWorkflowMark() {
        try {
            return SmallFiles.read(folder, StoreLayout.WORKFLOWS) != null;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Records the position up to which the log has been shipped, for the next heartbeat. */
    synchronized void shipped(long position, long millis) {
        shippedPosition = position;
        shippedMillis = millis;
    }

    private void shippedNothing() {
        shipped(/* position= */ 0, /* millis= */ 0);
    }

    // ---- The grant file

    /** Durably records that an erasure begins, so that it reaches the site even if the process ends first. */
    synchronized void beginErasure() throws IOException {
        if (!shippingGrantFile.hasUnshippedErasure()) {
            updateShippingGrantFile(known -> known.withUnshippedErasure(true));
        }
        erasures++;
    }

    boolean hasUnshippedErasure() {
        return shippingGrantFile().hasUnshippedErasure();
    }

    /** Records that the site has a state after the given number of erasures, counted since the store was opened. */
    synchronized void shippedErasures(long count) throws IOException {
        if (shippingGrantFile.hasUnshippedErasure() && count == erasures) {
            updateShippingGrantFile(known -> known.withUnshippedErasure(false));
        }
    }

    private synchronized ShippingGrantFile shippingGrantFile() {
        return shippingGrantFile;
    }

    private synchronized void updateShippingGrantFile(UnaryOperator<ShippingGrantFile> change) throws IOException {
        shippingGrantFile = change.apply(shippingGrantFile).saveIn(folder);
    }
}
