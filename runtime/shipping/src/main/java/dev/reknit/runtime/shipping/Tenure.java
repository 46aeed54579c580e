package dev.reknit.runtime.shipping;

import dev.reknit.runtime.internal.OperatingSystem;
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
 * The right of one store to ship to one site, as determined by the site's {@link Terms}. A {@link StoreFailedException}
 * from this class means that the store does not have this right, and must stop. A store that was restored as the
 * successor of its original may continue at its site, unless the original is running, or the site has records or a
 * {@link History} that the restore has not seen. Only one thread begins terms; any thread may confirm them.
 *
 * <p>The store's {@link Ticket} records which terms are its own. {@link #begin} checks that shipping would displace no
 * other store and lose no records, and then creates the next term. {@link #confirm} checks that no later term exists.
 * Throughout, {@code last} is the last term at the site, and {@code there} is the state or index that the site has.
 *
 * <p>A <i>term</i> is one holder's period of shipping. Its <i>token</i> is its sequence number, and its <i>claim</i> a
 * random id, by which a ticket recognizes it. The <i>guard</i> describes the quorum lease that the holder needs, if
 * any.
 */
final class Tenure {
    /** The name of the object that an operator creates to confirm that the site is empty because its data was lost. */
    private static final String REFILL = "refill";

    static final String GONE =
            "the shipped data is gone; mount it, or if it is lost, put an empty file named " + REFILL + " there";

    /** A holder that has no heartbeat object, and has shipped nothing for this long, is not waited for. */
    private static final Duration LONG_AGO = Duration.ofMinutes(10);

    private final Site site;
    private final Terms terms;
    private final Folder folder;
    private final Terms.Guard guard;
    private final Duration heartbeat;
    private final Clock clock;
    /** Identifies this folder on this machine in heartbeats, to distinguish it from a copy. */
    private final String place;

    private volatile String copyId;
    private volatile History history;
    private volatile boolean isSynchronous;
    private volatile @Nullable KeyProvider keys;
    private Ticket ticket;
    private long shippedPosition;
    private long shippedMillis;

    /** The number of erasures that have begun since the store was opened. */
    private long erasures;

    /** The last position that the store shares with the history that it replaces at the site; -1 if it replaces none. */
    private long cut = -1;

    /** The position up to which the site had that history. */
    private long abandonedUpTo;

    private ShippingListener listener = () -> {};

    /**
     * Creates the tenure of a store that was just opened, without contacting the site.
     *
     * @param position the end of its log
     */
    Tenure(Site site, Folder folder, long position, Terms.Guard guard, Duration heartbeat, Clock clock)
            throws IOException {
        this.site = site;
        this.terms = new Terms(site);
        this.folder = folder;
        this.guard = guard;
        this.heartbeat = heartbeat;
        this.clock = clock;
        place = place(folder);
        copyId = StoreLayout.copyId(folder);
        history = History.of(folder);
        ticket = Ticket.in(folder);
        if (isRestored() && !ticket.ending().isEmpty()) {
            ticket = Ticket.NONE.withSeen(ticket.seen()); // The store that had to stop has been replaced.
        }
        if (!ticket.ending().isEmpty()) {
            throw new StoreFailedException(ticket.ending(), null);
        }
        if (!isNew()) {
            updateTicket(known -> known.resumed(position));
        }
    }

    /** Whether the store has never reached a site. */
    boolean isNew() {
        return ticket().token() == 0;
    }

    History history() {
        return history;
    }

    /** Whether the store was restored, and has not begun a term since. */
    private boolean isRestored() {
        return history.isPromotedSince(ticket().history());
    }

    /**
     * Returns the last term at the site, or null if the site is empty. Throws if that term does not belong to this
     * store.
     */
    @Nullable
    Term check() throws IOException {
        Term last = terms.last();
        if (last == null || ticket().owns(last)) {
            return last;
        }
        Download download = new Download(site, ObjectName.STORE);
        Manifest there = isRestored() || isNew() ? download.newestIndex() : null;
        if (there != null && isCopyOf(last, download, there)) {
            throw cannotShip("it has another store, last shipped by " + last.holder()
                    + ", of which this is a copy. To replace" + " that store, restore again with --replace --site "
                    + quoted(site) + " while no primary is running");
        }
        if (there != null && isRestored() && supersedesTheSite(download, there)) {
            return last;
        }
        rejectUnreplacedHistory(download, there);
        Term next = terms.read(ticket().token() + 1);
        throw ticket().owns(terms.read(ticket().token()))
                ? takenOver(next == null || ticket().owns(next) ? last : next)
                : cannotShip("it has another store, last shipped by " + last.holder());
    }

    /** Returns whether this is a copy of the store at the site, which no restore has declared its successor. */
    private boolean isCopyOf(Term last, Download download, Manifest there) throws IOException {
        Map<Long, Long> seen = ticket().seen();
        if (isRestored() && (seen == null || seen.containsKey(there.history().id()))) {
            return false;
        }
        Heartbeat beat = Heartbeat.latest(site, last.token());
        return !copyId.equals(beat == null ? "" : beat.copyId()) && isSameStore(download, there);
    }

    /** Returns whether the site has this store, in a history that a restore has replaced with the store's own. */
    private boolean supersedesTheSite(Download download, Manifest there) throws IOException {
        // The ticket names the folder's former history, even if an interrupted restore has deleted the history files.
        boolean wasInThisFolder = isRestored() && there.history().id() == ticket().history();
        return (wasInThisFolder || history.supersedes(there.history())) && isSameStore(download, there);
    }

    /** Throws if this store was restored, and the site has it in a history that the restore has not replaced. */
    private void rejectUnreplacedHistory(Download download, @Nullable Manifest there) throws IOException {
        if (there != null && isRestored() && there.history().id() != history.id() && isSameStore(download, there)) {
            throw new StoreFailedException(
                    "The store in " + folder + " cannot be shipped to " + site + ": the site has history "
                            + there.history() + ", which the restore of this store has not replaced. To abandon that"
                            + " history, restore again with --replace --site " + quoted(site)
                            + ". To continue with it, run: reknit takeover " + quoted(site) + " --to FOLDER",
                    null);
        }
    }

    private boolean isSameStore(Download download, Manifest there) throws IOException {
        return StoreLayout.id(new ShippedFolder(download, there.files())) == StoreLayout.id(folder);
    }

    // ---- Beginning a term

    /** Begins the next term at the site. Checks again and retries if another process takes that token first. */
    Term begin(ShippingListener observer) throws IOException {
        listener = observer;
        boolean hasShippedThere = ticket().site().equals(site.toString());
        if (!hasShippedThere) {
            site.prepare();
        }
        while (true) {
            Term last = check();
            // An unmounted folder looks empty too, and anything written there would stay on the local disk.
            if (last == null && hasShippedThere && site.read(REFILL) == null) {
                throw new IOException(GONE);
            }
            if (last != null) {
                checkContinues(last);
                if (mayBelongToAnotherProcess(last)) {
                    checkIsAbandoned(last);
                }
                if (!ticket().owns(last)) {
                    becomeSuccessor(last);
                }
            } else {
                shipped(0, 0);
            }
            // Record the claim before the term is written, so that the term is recognized as this store's after a
            // crash.
            long token = 1 + (last == null ? ticket().token() : last.token());
            Term term = new Term(token, new SecureRandom().nextLong(), false, holder(folder), guard);
            updateTicket(known ->
                    (last == null || last.isLost() ? known : known.claiming(last.claim())).claiming(term.claim()));
            if (terms.begin(term)) {
                updateTicket(known -> known.holding(term, site, history));
                if (last == null) {
                    site.delete(REFILL);
                } else if (cut >= 0) {
                    recordCut(term);
                }
                sendHeartbeat(term, /* isLast= */ false);
                return term;
            }
        }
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

    /** Rejects this store if shipping it would remove data that the site has, unless a restore has asked for that. */
    private void checkContinues(Term last) throws IOException {
        Download download = new Download(site, ObjectName.STORE);
        Heartbeat beat = Heartbeat.read(site, last.token());
        Manifest there = download.latestIfWhole(reportedByTheUpload -> {});
        Manifest index = there == null ? download.newestIndex() : there;
        long position = Math.max(there == null ? 0 : there.position(), beat == null ? 0 : beat.position());
        if (index != null && History.isUnknown(folder) && index.history().id() == ticket().history()) {
            history = index.history();
            history.saveIn(folder);
        }
        // The last position up to which the journal at the site and this store's have the same history.
        long shared = index == null ? Long.MAX_VALUE : history.sharedWith(index.history());
        cut = -1;
        // A restored store replaces the history at the site, from the shared position on.
        if (index == null ? isRestored() : supersedesTheSite(download, index)) {
            rejectUnseenRecords(download, index, shared, position);
            cut = Math.min(shared, position);
            abandonedUpTo = position;
            shipped(0, 0);
            return;
        }
        // Any other store must have everything that the site has.
        if (position > Math.min(shared, ticket().resumedAt())) {
            rejectUnreplacedHistory(download, index);
            throw cannotShip("its journal goes up to position " + position + ", and this is an older copy, of position "
                    + Math.min(shared, ticket().resumedAt()));
        }
        if (last.isLost() && there != null && !isSameStore(download, there)) {
            throw cannotShip("it has another store");
        }
        if (there != null && there.position() < position) {
            listener.siteDamage("the shipments after position " + there.position() + " are missing");
        }
        shipped(position, there == null ? 0 : there.millis());
    }

    /** Throws if the site has records that the restored store lacks, and that its restore has not seen. */
    private void rejectUnseenRecords(Download download, @Nullable Manifest there, long shared, long position) {
        Map<Long, Long> seen = ticket().seen();
        if (seen == null || there == null) {
            return;
        }
        long known = Math.max(shared, seen.getOrDefault(there.history().id(), 0L));
        if (position > known
                && (there.position() < position
                        || hasChangesAfter(known, new ShippedFolder(download, there.files())))) {
            throw new StoreFailedException(
                    "The store in " + folder + " cannot be shipped to " + site + ": the site has calls from position "
                            + (known + 1) + " to " + position + ", which the restore of this store has not seen. To get"
                            + " them, run: reknit takeover " + quoted(site)
                            + " --to EMPTY_FOLDER. To abandon them, restore"
                            + " again with --replace --site " + quoted(site),
                    null);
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

    /**
     * Returns whether the last term may belong to a process that runs on a copy of this folder, since a copy has the
     * same ticket. The last holder is known to be gone if it used this very folder, which this process has locked, or
     * if it needed the lease that this process now holds.
     */
    private boolean mayBelongToAnotherProcess(Term last) throws IOException {
        boolean isOwnAttempt = ticket().owns(last) && last.token() > ticket().token();
        if (last.isTakeover() || isOwnAttempt || (guard.exists() && last.guard().exists())) {
            return false;
        }
        Heartbeat beat = Heartbeat.read(site, last.token());
        if (beat != null) {
            return !beat.place().equals(place);
        }
        boolean isHere = last.holder().startsWith(folder + " (")
                && last.holder().contains(" on " + SharedFiles.thisHost() + ",");
        return !isHere && (cut >= 0 || clock.instant().toEpochMilli() - shippedMillis < LONG_AGO.toMillis());
    }

    /** Throws if the last holder is alive. Otherwise checks the site again, since it may have shipped meanwhile. */
    private void checkIsAbandoned(Term last) throws IOException {
        if (Heartbeat.isAlive(site, last.token(), clock, listener)) {
            throw cannotShip("this is a copy of " + last.holder() + ", which is running and ships there");
        }
        checkContinues(last);
    }

    private static String place(Folder folder) throws IOException {
        return folder instanceof DiskFolder disk
                ? SharedFiles.thisHost() + " " + folder + " "
                        + Files.readAttributes(disk.path(), BasicFileAttributes.class)
                                .fileKey() + " " + boot()
                : folder.toString();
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

    /** Records the position up to which the log has been shipped, for the next heartbeat. */
    synchronized void shipped(long position, long millis) {
        shippedPosition = position;
        shippedMillis = millis;
    }

    /** Durably records that an erasure begins, so that it reaches the site even if the process ends first. */
    synchronized void beginErasure() throws IOException {
        if (!ticket.hasUnshippedErasure()) {
            updateTicket(known -> known.withUnshippedErasure(true));
        }
        erasures++;
    }

    boolean hasUnshippedErasure() {
        return ticket().hasUnshippedErasure();
    }

    /** Records that the site has a state after the given number of erasures, counted since the store was opened. */
    synchronized void shippedErasures(long count) throws IOException {
        if (ticket.hasUnshippedErasure() && count == erasures) {
            updateTicket(known -> known.withUnshippedErasure(false));
        }
    }

    /** Sends a heartbeat if the given term is still valid, and returns whether it is valid. */
    boolean beat(Term term, boolean isLast) throws IOException {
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
                    heartbeat,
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

    /** Declares, before the first term, that no call is acknowledged before the site has it. */
    void shipSynchronously() {
        isSynchronous = true;
    }

    /** Sets, before the first term, the keys with which the journal at the site can be read. */
    void useKeys(@Nullable KeyProvider provider) {
        keys = provider;
    }

    static String holder(Folder folder) {
        return folder + " (" + SharedFiles.thisProcess() + ")";
    }

    /**
     * Returns whether a takeover is guaranteed to include everything shipped in the given term so far.
     *
     * @return false if the store must begin another term, because the site was emptied or one of the store's own
     *     earlier attempts to begin a term arrived late
     */
    boolean confirm(Term term) throws IOException {
        Term next = terms.readObject(term.token() + 1);
        if (!term.equals(terms.readObject(term.token()))) {
            return next == null && renew(term);
        }
        if (next != null && !ticket().owns(next)) {
            throw takenOver(next);
        }
        return next == null;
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

    /** Records in the ticket that another holder has displaced this store, and returns the exception. */
    private StoreFailedException takenOver(Term by) {
        String why = "The store in " + folder + " rejects writes: " + by.holder()
                + (by.isTakeover() ? " has taken over" : ", of which this is an older copy, has advanced")
                + ", with token " + by.token()
                + (by.isTakeover()
                        ? ""
                        : ". To return to this store, stop the other, back this one up, and restore that backup here with --replace --site "
                                + quoted(site))
                + ". Acknowledged calls that were not shipped stay in this store; list them: reknit stranded "
                + quoted(folder) + " " + quoted(site);
        try {
            updateTicket(known -> known.ended(why));
            return new StoreFailedException(why, null);
        } catch (IOException unwritten) {
            return new StoreFailedException(why, unwritten);
        }
    }

    private StoreFailedException cannotShip(String why) {
        return new StoreFailedException(
                "The store in " + folder + " cannot be shipped to " + site + ": " + why
                        + ". Ship this one to an empty site, or continue with the store that is there: reknit takeover "
                        + quoted(site) + " --to FOLDER",
                null);
    }

    private static String quoted(Object place) {
        return OperatingSystem.shellArgument(place.toString());
    }

    private synchronized Ticket ticket() {
        return ticket;
    }

    private synchronized void updateTicket(UnaryOperator<Ticket> change) throws IOException {
        ticket = change.apply(ticket).saveIn(folder);
    }
}
