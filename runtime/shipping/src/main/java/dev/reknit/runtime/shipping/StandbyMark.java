package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.Verification;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * What a standby's folder has, in the file that keeps programs from writing to it.
 *
 * @param token of the term that shipped it; 0 if nothing was fetched to its end
 * @param claim of that term
 * @param whole false from the beginning of a fetch to its end
 * @param writer drawn at random by who has written to the folder last
 */
record StandbyMark(long token, long claim, long position, boolean whole, long writer) {
    /**
     * That of a folder; a blank one if the folder is unused.
     *
     * @throws IOException if it has something else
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
        return new StandbyMark(0, 0, 0, false, 0);
    }

    /** A program that was started on a new disk, and refused, has left a log without records. */
    private static boolean isUnused(Folder folder) throws IOException {
        return folder.list().stream().allMatch(each -> StoreLayout.isOwn(each) && !each.equals(Ticket.FILE))
                && hasNoRecords(folder);
    }

    static boolean hasNoRecords(Folder folder) throws IOException {
        if (folder.list().stream().filter(StoreLayout::isData).count() > 1) {
            return false;
        }
        Verification found = Verification.of(folder);
        return found.last() == 0 && found.flaws().isEmpty() && found.snapshots().isEmpty();
    }

    /**
     * Whether what a site has goes on from this. It may have less only by a take-over that did not accept the rest; and a
     * site that was filled again has later terms only.
     */
    boolean isContinuedBy(Manifest next, Terms terms) throws IOException {
        if (token == 0) {
            return true;
        }
        Terms.Term own = terms.read(token);
        boolean isSameStore =
                own == null || own.isLost() || claim == 0 ? next.name().token() >= token : own.claim() == claim;
        return isSameStore && (next.position() >= position || terms.cutAfter(token) >= 0);
    }

    StandbyMark changing() {
        return new StandbyMark(token, claim, position, false, 0);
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
