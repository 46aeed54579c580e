package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * The state of a standby's folder. It is stored in the marker file that prevents applications from writing there.
 *
 * @param token the sequence number of the term, the period of one primary, that shipped the contents; 0 if no fetch has
 *     completed
 * @param claim the random id of that term; 0 if it is unknown
 * @param position the last journal position of the contents
 * @param whole false while a fetch is in progress
 * @param writer a random id of the last process that wrote to the folder
 */
record StandbyMark(long token, long claim, long position, boolean whole, long writer) {
    /**
     * Reads the mark of a folder. Returns a blank mark if the folder is unused.
     *
     * @throws IOException if the folder has other contents
     */
    static StandbyMark in(Folder folder) throws IOException {
        byte[] bytes = SmallFiles.read(folder, FolderStore.STANDBY);
        if (bytes != null) {
            DataInputStream in = Checksummed.read(bytes, "the file " + FolderStore.STANDBY + " in " + folder);
            return new StandbyMark(in.readLong(), in.readLong(), in.readLong(), in.readBoolean(), in.readLong());
        }
        if (!isUnused(folder)) {
            throw new IOException("there is something in " + folder
                    + " that does not belong to a standby; name a new or empty folder");
        }
        return new StandbyMark(/* token= */ 0, /* claim= */ 0, /* position= */ 0, /* whole= */ false, /* writer= */ 0);
    }

    /**
     * Returns whether a folder is unused. A journal without records counts as unused, because an application leaves
     * such a journal behind if it is started on a new disk and then rejected.
     */
    private static boolean isUnused(Folder folder) throws IOException {
        return folder.list().stream().allMatch(each -> StoreLayout.isOwn(each) && !each.equals(ShippingGrantFile.FILE))
                && hasNoRecords(folder);
    }

    static boolean hasNoRecords(Folder folder) throws IOException {
        if (folder.list().stream().filter(StoreLayout::isData).count() > 1) {
            return false; // An empty journal has a single file.
        }
        StoreVerification found = StoreVerification.of(folder);
        return found.last() == 0 && found.flaws().isEmpty() && found.snapshots().isEmpty();
    }

    /**
     * Returns whether the state at a site is a continuation of the state in this standby's folder. The site may have
     * fewer records only after a takeover that discarded the remaining records. A site that was refilled after losing
     * its data has only later terms.
     */
    boolean isContinuedBy(Manifest next, Terms terms) throws IOException {
        if (token == 0) {
            return true;
        }
        Terms.Term own = terms.read(token);
        // Compare the term's id if both sides know it. Otherwise only the order of the terms can be checked.
        boolean isSameStore = (own != null && !own.isLost() && claim != 0)
                ? own.claim() == claim
                : next.name().token() >= token;
        return isSameStore && (next.position() >= position || wasTakenOver(terms));
    }

    private boolean wasTakenOver(Terms terms) throws IOException {
        return terms.cutAfter(token) >= 0; // A finished takeover records the position at which it cuts the journal.
    }

    /** Returns the mark for the time during which a fetch changes the folder. */
    StandbyMark changing() {
        return new StandbyMark(token, claim, position, /* whole= */ false, /* writer= */ 0);
    }

    void saveIn(Folder folder) throws IOException {
        SmallFiles.replace(folder, FolderStore.STANDBY, Checksummed.write(out -> {
            out.writeLong(token);
            out.writeLong(claim);
            out.writeLong(position);
            out.writeBoolean(whole);
            out.writeLong(writer);
        }));
    }
}
