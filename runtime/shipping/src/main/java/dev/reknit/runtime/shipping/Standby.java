package dev.reknit.runtime.shipping;

import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.quorum.Quorum;
import dev.reknit.runtime.quorum.QuorumException;
import dev.reknit.runtime.shipping.Terms.Term;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.JournalCopy;
import dev.reknit.runtime.store.internal.SmallFiles;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a folder at the standby site up to date with the shipped store, and performs the takeover. Until the takeover,
 * the folder has a {@link StandbyMark}, and no application opens it for writing. An interrupted operation resumes when
 * it is repeated.
 *
 * <p>The <i>site</i> is the storage to which the <i>primary</i> ships its store, and the repositories with its backups;
 * each of these is a <i>cargo</i>. It retains several states of the store, called <i>generations</i>, each of which
 * begins with an <i>index</i> of the files. The primary ships during a {@linkplain Terms term}, whose number is its
 * <i>token</i>, and writes a heartbeat meanwhile. A {@link ShippingGrantFile} in the primary's folder says which terms
 * are its own. A term's <i>guard</i> names the quorum whose lease the primary needs, if any. A takeover has these
 * steps:
 *
 * <ol>
 *   <li>It fetches and checks the store, and acquires the lease from the quorum if the primary needed one.
 *   <li>It <i>fences</i> the primary by beginning the next term, and fetches what has arrived meanwhile.
 *   <li>It writes that state to the site as the first index of its own term, and records the <i>cut</i>: the position
 *       after which the former primary's records are abandoned. Then it removes the standby mark.
 * </ol>
 *
 * <p>Methods throw a {@link StoreException} if they fail. Must be used by one thread at a time.
 *
 * @hidden Internal; not part of the API.
 */
public final class Standby implements AutoCloseable {
    private static final String AS_IT_IS = "continue with the standby's copy: reknit takeover --as-is";
    private static final String WITHOUT_QUORUM = ". If the majority is lost for good, give --quorum none";

    private final Site site;
    private final @Nullable ClassLoader loader;
    private final Terms terms;
    private final Download storeDownload;
    private Download backupsDownload;
    /** The name given to {@link #useRepository}; empty for the repository that was shipped last. */
    private String repository = "";
    /** Whether {@link #useGeneration} has chosen the state, which may then be older than the heartbeat. */
    private boolean isEarlierState;
    /** The random id of the term that a takeover begins. */
    private final long claim = new SecureRandom().nextLong();
    /** The mark that each download wrote last. If the folder has another one, someone else has changed it. */
    private final Map<Download, StandbyMark> marks = new HashMap<>();

    /** The members given to {@link #useQuorum}; null to use those that the primary has named. */
    private @Nullable String quorum;

    /**
     * A state of the store at the site.
     *
     * @param token the token of the term that shipped this state, or took it over
     * @param position the last position of its log
     * @param time the state includes every call acknowledged before this time, by the primary's clock
     * @param bytes the total size of its files
     */
    public record Shipment(long token, long position, Instant time, long bytes) {}

    /**
     * Creates a standby for a site, which is closed with it.
     *
     * @param loader finds the drivers of a quorum's databases; null for the runtime's
     */
    public Standby(Site site, @Nullable ClassLoader loader) {
        this.site = site;
        this.loader = loader;
        terms = new Terms(site);
        storeDownload = new Download(site, ObjectName.STORE);
        backupsDownload = new Download(site, ObjectName.BACKUPS);
    }

    /**
     * Overrides the quorum that the primary has named. A takeover must acquire the lease from this quorum.
     *
     * @param members the comma-separated members; empty to take over without a quorum, if the quorum is lost
     */
    public void useQuorum(String members) {
        quorum = members;
    }

    /** Fetches an earlier state of the store, by a name from {@link #generations}, instead of the newest. */
    public void useGeneration(String name) {
        storeDownload.choose(name);
        isEarlierState = true;
    }

    /** Fetches one of the {@link #repositories} instead of the one that was shipped last. */
    public void useRepository(String name) {
        repository = name;
    }

    // ---- Inspecting the site

    /** Returns the states of the store that the site retains, oldest first, by their names. */
    public Map<String, Shipment> generations() {
        return perform("list the generations", () -> {
            lastTerm(); // Throws if nothing was shipped.
            Map<String, Shipment> all = new LinkedHashMap<>();
            for (Manifest each : storeDownload.generations()) {
                all.put(each.name().generation(), shipment(each, each.name().token()));
            }
            return all;
        });
    }

    /**
     * Returns the states of the store that the site retains, oldest first, by their names. Their files are valid while
     * this standby is open.
     */
    @SuppressWarnings("exports")
    public Map<String, JournalCopy> states() {
        return perform("list the generations", () -> {
            Map<String, JournalCopy> all = new LinkedHashMap<>();
            for (Manifest each : storeDownload.generations()) {
                all.put(each.name().generation(), each.open(storeDownload, null));
            }
            return all;
        });
    }

    /** Returns the last state of each history that the site retains, newest first; otherwise like {@link #states}. */
    @SuppressWarnings("exports")
    public List<JournalCopy> histories() {
        return perform("list the generations", () -> {
            List<JournalCopy> all = new ArrayList<>();
            for (Manifest each : storeDownload.lastOfEachHistory()) {
                Heartbeat beat = Heartbeat.latest(site, each.name().token());
                all.add(each.open(storeDownload, beat == null ? null : beat.copyId()));
            }
            return all;
        });
    }

    /** Returns the state that a takeover would fetch; otherwise like {@link #states}. */
    @SuppressWarnings("exports")
    public JournalCopy newest() {
        return perform(
                "read the store", () -> requireShipped(storeDownload.latest()).open(storeDownload, null));
    }

    /** Returns the names of the shipped backup repositories. */
    public List<String> repositories() {
        return perform("list the repositories", () -> BackupShipper.cargoes(site));
    }

    /** Returns the length of the lease that a takeover has to wait out; zero if there is none. */
    public Duration lease() {
        return perform("read the term", () -> guard().length());
    }

    /**
     * Returns the position up to which the site has a store's log. This is the position of the takeover if there was
     * one, and otherwise that of the last shipment.
     *
     * @param primaryFolder the folder of the store at the primary site, which may be in use
     */
    public long reach(Folder primaryFolder) {
        return perform("read the position of " + primaryFolder, () -> {
            ShippingGrantFile shippingGrantFile = ShippingGrantFile.in(primaryFolder);
            if (!shippingGrantFile.owns(terms.read(shippingGrantFile.token()))) {
                throw new IOException("that store was not shipped there; name the site that its ship.to names");
            }
            long cut = terms.cutAfter(shippingGrantFile.token());
            boolean wasTakenOver = cut >= 0;
            return wasTakenOver ? cut : requireShipped(storeDownload.latest()).position();
        });
    }

    // ---- Updating a folder

    /**
     * Brings a folder up to date.
     *
     * @param folder an empty one, or that of a standby
     */
    public Shipment update(Folder folder) {
        return perform("fetch the store", () -> {
            Manifest manifest = fetchStore(folder);
            return shipment(manifest, manifest.name().token());
        });
    }

    /**
     * Brings a folder up to date with the shipped backups of the store.
     *
     * @return false if none were shipped
     */
    public boolean updateBackups(Folder folder) {
        return perform("fetch the backups", () -> {
            Download chosen = BackupShipper.choose(site, repository);
            if (!chosen.cargo().equals(backupsDownload.cargo())) {
                backupsDownload = chosen; // Otherwise keep the download that knows what the folder has.
            }
            Manifest latest = backupsDownload.latest();
            if (latest == null || latest.files().isEmpty()) {
                return false;
            }
            byte[] id = SmallFiles.read(folder, BackupShipper.ID);
            if (id != null && !BackupShipper.hasId(latest, id)) {
                throw new IOException(
                        folder + " has another repository than " + backupsDownload.cargo() + "; name an empty folder");
            }
            Manifest fetched = fetch(folder, backupsDownload, BackupShipper::isOurs);
            return fetched != null;
        });
    }

    private Manifest fetchStore(Folder folder) throws IOException {
        Manifest fetched = fetch(folder, storeDownload, name -> StoreLayout.isData(name.replaceFirst("\\.tmp$", "")));
        if (fetched == null && StandbyMark.in(folder).token() > 0) {
            throw new IOException("nothing is there. If it is lost, " + AS_IT_IS);
        }
        return requireShipped(fetched);
    }

    /**
     * Downloads into a folder, whose {@link StandbyMark} shows it as incomplete while its files change. Returns null if
     * nothing was shipped.
     *
     * @param ours selects the files that are deleted if the shipped state lacks them
     */
    private @Nullable Manifest fetch(Folder folder, Download download, Predicate<String> ours) throws IOException {
        StandbyMark before = StandbyMark.in(folder);
        if (!before.equals(marks.get(download))) {
            download.forgetFolder(); // Another process has written there, so the known contents are not to be trusted.
        }
        Manifest fetched = download.into(folder, ours, next -> beginChanges(folder, before, next));
        if (fetched != null && !StandbyMark.in(folder).whole()) {
            marks.put(download, completeChanges(folder, fetched));
        }
        return fetched;
    }

    /** Marks a folder as incomplete, before the download changes its files. */
    private void beginChanges(Folder folder, StandbyMark before, Manifest next) throws IOException {
        checkContinued(before, next, folder);
        before.changing().saveIn(folder);
        StoreLayout.deleteBounds(folder); // The recorded ends of the journal no longer fit the new segments.
    }

    /** Marks a folder as a complete copy of a state, and returns that mark. */
    private StandbyMark completeChanges(Folder folder, Manifest fetched) throws IOException {
        // If the site has lost the term's object, only its token is known.
        Term term = Objects.requireNonNullElse(
                terms.read(fetched.name().token()), Term.lost(fetched.name().token()));
        StoreLayout.resetBounds(folder);
        fetched.history().saveIn(folder);
        long writer = new SecureRandom().nextLong(); // Distinguishes this mark from those of other processes.
        StandbyMark after = new StandbyMark(term.token(), term.claim(), fetched.position(), /* whole= */ true, writer);
        after.saveIn(folder);
        return after;
    }

    private void checkContinued(StandbyMark mark, Manifest next, Folder folder) throws IOException {
        if (!mark.isContinuedBy(next, terms)) {
            throw new IOException("it is at position " + next.position() + ", and older than " + folder + " at "
                    + mark.position() + ", or of another store. Name an empty folder, or " + AS_IT_IS);
        }
    }

    // ---- Taking over

    /**
     * Takes over: afterwards the folder is the store, and further shipments of the former primary are ignored.
     *
     * @param check throws if the store in a folder is damaged; called before the primary is fenced, and again if more
     *     data has arrived
     */
    public Shipment takeOver(Folder folder, Consumer<Folder> check) {
        return perform("take over", () -> performTakeover(folder, check, () -> beginTakeoverTerm(folder)));
    }

    /**
     * Takes over if the site has a store, and the folder is empty or a standby. Throws if the process that ships to the
     * site is still alive.
     */
    Optional<Shipment> takeOverIfAbandoned(Folder folder, Consumer<Folder> check, Clock clock) {
        return perform("restore " + folder, () -> {
            Term last = lastTermToTakeOver(folder);
            if (last == null) {
                return Optional.empty();
            }
            IOException alive = new IOException(
                    last.holder() + " is running and ships there; stop it first, or displace it with reknit takeover");
            if (Heartbeat.isAlive(site, last.token(), clock, () -> {})) {
                throw alive;
            }
            Heartbeat heartbeatBefore = Heartbeat.read(site, last.token());
            return Optional.of(performTakeover(folder, check, () -> {
                Term term = takeoverTerm(last, folder);
                // The holder of the last term may have become active again during the download.
                boolean hasNewHeartbeat = !Objects.equals(heartbeatBefore, Heartbeat.read(site, last.token()));
                if (hasNewHeartbeat || !terms.begin(term)) {
                    throw alive;
                }
                return term;
            }));
        });
    }

    /** Returns the last term at the site; null if there is none, or the folder is a store that must not be replaced. */
    private @Nullable Term lastTermToTakeOver(Folder folder) throws IOException {
        if (!isStandby(folder) && !StandbyMark.hasNoRecords(folder)) {
            return null;
        }
        Term last = terms.last();
        if (last == null) {
            return null;
        }
        boolean isShippingStore =
                !isStandby(folder) && ShippingGrantFile.in(folder).owns(last);
        return isShippingStore ? null : last;
    }

    /** Runs the steps that the class comment lists. {@code fence} begins the takeover's term, and returns it. */
    private Shipment performTakeover(Folder folder, Consumer<Folder> check, IoThread.Task<Term> fence)
            throws IOException {
        Manifest checked = fetchNewest(folder);
        check.accept(folder);
        Terms.Guard guard = guard();
        try (StoreLease lease = guard.exists() ? new StoreLease(guard, folder, loader) : null) {
            if (lease != null) {
                take(lease);
            }
            Term term = fence.run();
            Manifest finalState = fetchStore(folder);
            if (!finalState.files().equals(checked.files())) {
                check.accept(folder);
            }
            Shipment shipment = shipment(finalState, term.token());
            becomePrimary(folder, term, finalState, shipment.time());
            return shipment;
        }
    }

    /**
     * Fetches the newest state, and checks it against the primary's heartbeat. Without that check, the loss of the
     * newest object would silently yield the previous state.
     */
    private Manifest fetchNewest(Folder folder) throws IOException {
        Term last = terms.last();
        Heartbeat beat = last == null ? null : Heartbeat.read(site, last.token());
        Manifest fetched = fetchStore(folder);
        if (beat != null && beat.position() > fetched.position() && !isEarlierState) {
            throw new Download.DamageException(
                    "the shipments from position " + fetched.position() + " to " + beat.position() + " are missing");
        }
        return fetched;
    }

    /** Returns the lease that a takeover must acquire: that of the last term, as {@link #useQuorum} overrides it. */
    private Terms.Guard guard() throws IOException {
        Terms.Guard named = lastTerm().guard();
        if (quorum == null || !named.exists()) {
            return named;
        }
        return quorum.isEmpty() ? Terms.Guard.NONE : new Terms.Guard(quorum, named.length());
    }

    private static void take(StoreLease lease) throws IOException {
        try {
            lease.take();
        } catch (IOException e) {
            throw e.getCause() instanceof QuorumException ? new IOException(e.getMessage() + WITHOUT_QUORUM, e) : e;
        }
    }

    private Term beginTakeoverTerm(Folder folder) throws IOException {
        while (true) {
            Term term = takeoverTerm(lastTerm(), folder);
            if (terms.begin(term)) {
                return term;
            }
        }
    }

    private Term takeoverTerm(Term last, Folder folder) {
        return new Term(last.token() + 1, claim, /* isTakeover= */ true, ShippingGrant.holder(folder), last.guard());
    }

    /** Begins a new history at a fetched state, first at the site and then in the folder. */
    private void becomePrimary(Folder folder, Term term, Manifest state, Instant time) throws IOException {
        // The site's newest history differs from the fetched one if an earlier generation was chosen.
        Manifest newest = Objects.requireNonNullElse(storeDownload.newestIndex(), state);
        History history =
                state.history().branch(History.Cause.TAKEOVER, state.position(), time, List.of(newest.history()));
        publishTakeover(term, state, history);
        history.saveIn(folder);
        copyHolderMetadata(folder, term, state);
        // The new grant file makes the takeover's term the folder's own, so that the store may ship to this site.
        ShippingGrantFile.NONE.holding(term, site, history).saveIn(folder);
        release(folder);
    }

    /** Writes the first indexes of a takeover, for the backups and the store, and records where it cuts the journal. */
    private void publishTakeover(Term term, Manifest state, History history) throws IOException {
        for (String each : BackupShipper.cargoes(site)) {
            // A damaged repository is skipped. Its damage is reported to whoever fetches it.
            Manifest kept = new Download(site, each).latestIfWhole(damage -> {});
            if (kept != null) {
                writeFirstIndex(term, each, kept, History.ORIGINAL);
            }
        }
        writeFirstIndex(term, ObjectName.STORE, state, history);
        Term next = terms.read(term.token() + 1);
        if (next != null) {
            throw new IOException(next.holder() + " has taken over at the same time; continue there");
        }
        terms.cut(term.token(), state.position());
    }

    private void writeFirstIndex(Term term, String cargo, Manifest state, History history) throws IOException {
        ObjectName name = new ObjectName(cargo, term.token(), 1, ObjectName.INDEX);
        Manifest index = new Manifest(
                name,
                state.position(),
                state.millis(),
                System.currentTimeMillis(),
                state.files(),
                /* followsErasure= */ false,
                history);
        site.create(name.toString(), index.bytes());
    }

    /**
     * Copies the previous holder's metadata from its heartbeat into a folder, because that metadata is not shipped as
     * files.
     */
    private void copyHolderMetadata(Folder folder, Term takeover, Manifest state) throws IOException {
        Heartbeat beat = Heartbeat.latest(site, takeover.token() - 1);
        StoreLayout.setCopyId(folder, beat == null ? "" : beat.copyId());
        if (beat == null || beat.term().token() != takeover.token() - 1) {
            return;
        }
        // Workflow runs may resume here only if this state has everything that the previous holder has shipped.
        boolean isComplete = !isEarlierState && beat.position() <= state.position();
        if (beat.letsRunsResume() && isComplete) {
            // The existence of this empty file permits that.
            SmallFiles.replace(folder, StoreLayout.WORKFLOWS, new byte[0]);
        }
    }

    /**
     * Rehearses a takeover without fencing the primary: fetches and checks the store, writes to the site, and asks the
     * quorum. The folder can be opened afterwards, but cannot ship to this site.
     *
     * @return the state, with the token that a takeover would have
     */
    public Shipment rehearse(Folder scratch, Consumer<Folder> check) {
        return perform("take over", () -> {
            Manifest manifest = fetchNewest(scratch);
            check.accept(scratch);
            String probe = Site.unfinished("drill");
            boolean _ = site.create(probe, new byte[1]);
            site.delete(probe);
            Terms.Guard guard = guard();
            if (guard.exists()) {
                try (Quorum asked = Quorum.open(Locations.split(guard.members()), guard.length(), loader)) {
                    var unusedHolders = asked.holders();
                } catch (QuorumException e) {
                    throw new IOException(e.getMessage() + WITHOUT_QUORUM, e);
                }
            }
            release(scratch);
            return shipment(manifest, lastTerm().token() + 1);
        });
    }

    /** Throws if a takeover would reject a folder. Changes nothing. */
    public void checkUsable(Folder folder) {
        perform("take over", () -> {
            checkContinued(StandbyMark.in(folder), requireShipped(storeDownload.latest()), folder);
            return true;
        });
    }

    // ---- Operations on a folder alone

    /** Makes a standby a store, at the last position of its journal. Nobody is fenced, so it counts as a copy. */
    public static void promote(Folder folder, long position) throws IOException {
        History.of(folder).branch(History.Cause.COPY, position, Instant.EPOCH).saveIn(folder);
        release(folder);
    }

    /** Removes the standby mark, so that nothing more is fetched into a folder. */
    public static void release(Folder folder) throws IOException {
        if (isStandby(folder)) {
            folder.delete(FolderStore.STANDBY);
            folder.sync();
        }
    }

    private static boolean isStandby(Folder folder) throws IOException {
        return folder.list().contains(FolderStore.STANDBY);
    }

    /** Returns the address of the site that a store was last shipped to; empty if there is none, or it is unknown. */
    public static String siteOf(Folder store) {
        try {
            return ShippingGrantFile.in(store).site();
        } catch (IOException damaged) {
            return "";
        }
    }

    /**
     * Records, before a restore writes to a folder, how far it has seen each history in the given copies. The restored
     * store may later discard the records at its site up to these positions. If the site has further calls, the store
     * refuses to ship there.
     *
     * @param ownEnd the last position of the store that is replaced; it counts if that store was shipped
     */
    @SuppressWarnings("exports")
    public static void recordSeen(Folder target, long ownEnd, List<CopyInfo> copies) throws IOException {
        ShippingGrantFile shippingGrantFile;
        try {
            shippingGrantFile = ShippingGrantFile.in(target);
        } catch (IOException damaged) {
            shippingGrantFile = ShippingGrantFile.NONE;
        }
        Map<Long, Long> seen = new HashMap<>(Objects.requireNonNullElse(shippingGrantFile.seen(), Map.of()));
        boolean wasShipped = shippingGrantFile.token() != 0;
        if (wasShipped) {
            long ownHistory = History.isUnknown(target)
                    ? shippingGrantFile.history()
                    : History.of(target).id();
            seen.merge(ownHistory, ownEnd, Math::max);
        }
        copies.forEach(each -> seen.merge(each.history().id(), each.lastRecord(), Math::max));
        shippingGrantFile.withSeen(seen).saveIn(target);
    }

    // ---- Common steps

    private Term lastTerm() throws IOException {
        return requireShipped(terms.last());
    }

    private Shipment shipment(Manifest manifest, long token) throws IOException {
        return new Shipment(token, manifest.position(), manifest.asOf(site), manifest.dataBytes());
    }

    private static <T> T requireShipped(@Nullable T found) throws IOException {
        if (found == null) {
            throw new IOException("no store was shipped there; name the site that reknit.store.<name>.ship.to names");
        }
        return found;
    }

    /** Runs a task once, and turns an I/O failure into a {@link StoreException} that names the operation. */
    private <T> T perform(String what, IoThread.Task<T> task) {
        try {
            return IoThread.call(task);
        } catch (IOException e) {
            throw StoreException.on("Cannot " + what + " from " + site, e);
        }
    }

    @Override
    public void close() {
        site.close();
    }

    @Override
    public String toString() {
        return site.toString();
    }
}
