package dev.reknit.runtime.shipping;

import dev.reknit.runtime.shipping.Terms.Term;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreFailedException;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The right of one store to ship to one site, by its {@link Terms}. A {@link StoreFailedException} from here means that
 * it has none, and has to end. One thread begins terms; any may confirm them.
 */
final class Tenure {
    /** The object by which an operator says that a site is empty because it was lost. */
    private static final String REFILL = "refill";

    static final String GONE =
            "what was shipped is gone; mount it, or if it is lost, put an empty file named " + REFILL + " there";

    private final Site site;
    private final Terms terms;
    private final Folder folder;
    private final Terms.Guard guard;
    private Ticket ticket;

    /**
     * Takes up a store that was just opened, without asking the site.
     *
     * @param position where its log ends
     */
    Tenure(Site site, Folder folder, long position, Terms.Guard guard) throws IOException {
        this.site = site;
        this.terms = new Terms(site);
        this.folder = folder;
        this.guard = guard;
        ticket = Ticket.in(folder);
        if (!ticket.ending().isEmpty()) {
            throw new StoreFailedException(ticket.ending(), null);
        }
        if (!isNew()) {
            note(known -> known.resumed(position));
        }
    }

    /** Whether the store has never reached a site. */
    boolean isNew() {
        return ticket().token() == 0;
    }

    /** The last term at the site, which is of this store; null if the site is empty. */
    @Nullable
    Term check() throws IOException {
        Term last = terms.last();
        if (last == null || ticket().owns(last)) {
            return last;
        }
        Term next = terms.read(ticket().token() + 1);
        throw ticket().owns(terms.read(ticket().token()))
                ? takenOver(next == null || ticket().owns(next) ? last : next)
                : notOurs("it has another store, last shipped by " + last.holder());
    }

    Term begin() throws IOException {
        boolean wasThere = ticket().site().equals(site.toString());
        if (!wasThere) {
            site.prepare();
        }
        while (true) {
            Term last = check();
            // A mount that is away looks empty, too, and what is written there stays on the disk of this place.
            if (last == null && wasThere && site.read(REFILL) == null) {
                throw new IOException(GONE);
            }
            Manifest there = new Download(site, ObjectName.STORE).latestIfWhole();
            if (there != null && there.position() > ticket().resumedAt()) {
                throw notOurs("its log goes up to position " + there.position()
                        + ", and this is an older copy, of position " + ticket().resumedAt());
            }
            long token = 1 + (last == null ? ticket().token() : last.token());
            Term term = new Term(token, new SecureRandom().nextLong(), false, holder(folder), guard);
            note(known -> (last == null ? known : known.claiming(last.claim())).claiming(term.claim()));
            if (terms.begin(term)) {
                note(known -> known.holding(term, site));
                if (last == null) {
                    site.delete(REFILL);
                }
                return term;
            }
        }
    }

    static String holder(Folder folder) {
        return folder + " (" + SharedFiles.thisProcess() + ")";
    }

    /**
     * Whether all that was shipped in a term so far is part of each take-over.
     *
     * @return false if the store has to begin another one, since the site was emptied, or an attempt of its own came late
     */
    boolean confirm(Term term) throws IOException {
        Term next = terms.read(term.token() + 1);
        if (!term.equals(terms.read(term.token())) || ticket().owns(next)) {
            return false;
        }
        if (next != null) {
            throw takenOver(next);
        }
        return true;
    }

    private StoreFailedException takenOver(Term by) {
        String why = "The store in " + folder + " has ended: " + by.holder()
                + (by.isTakeover() ? " has taken over" : ", of which this is an older copy, has gone on")
                + ", with token " + by.token()
                + ". What was acknowledged here and is not there stays in this store; list it: reknit stranded "
                + quoted(folder) + " " + quoted(site);
        try {
            note(known -> known.ended(why));
            return new StoreFailedException(why, null);
        } catch (IOException unwritten) {
            return new StoreFailedException(why, unwritten);
        }
    }

    private StoreFailedException notOurs(String why) {
        return new StoreFailedException(
                "The store in " + folder + " cannot be shipped to " + site + ": " + why
                        + ". Ship this one to an empty place, or go on with what is there: reknit takeover "
                        + quoted(site) + " --to FOLDER",
                null);
    }

    private static String quoted(Object place) {
        String text = place.toString();
        return text.matches("[\\w./:@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private synchronized Ticket ticket() {
        return ticket;
    }

    private synchronized void note(UnaryOperator<Ticket> change) throws IOException {
        ticket = change.apply(ticket).saveIn(folder);
    }
}
