package dev.reknit.runtime.store;

/**
 * Thrown for corruption that a crash cannot explain. Nothing has been changed. The message names the file, the offset
 * and the repair command.
 */
public final class StoreCorruptException extends StoreException {
    private static final long serialVersionUID = 1;

    private final String file;
    private final long offset;

    /**
     * Creates the exception.
     *
     * @param store where the store is
     */
    public StoreCorruptException(String store, Flaw flaw) {
        super(
                "The store in " + store + " is damaged: " + flaw.file() + ", at byte " + flaw.offset() + ": "
                        + flaw.text()
                        + ". Nothing has been changed. Run: reknit repair " + store
                        + " --from TARGET, with its backups or its shipped site. Without --from, the damaged data is lost.",
                null);
        this.file = flaw.file();
        this.offset = flaw.offset();
    }

    private StoreCorruptException(Flaw flaw, String message) {
        super(message, null);
        this.file = flaw.file();
        this.offset = flaw.offset();
    }

    /** Creates the exception for a damaged file of a backup repository. */
    static StoreCorruptException ofBackups(String repository, Flaw flaw) {
        return new StoreCorruptException(
                flaw,
                "The backups in " + repository + " are damaged: " + flaw.file() + ", at byte " + flaw.offset() + ": "
                        + flaw.text() + ". To see the affected files, run: reknit verify " + repository);
    }

    /** The name of the damaged file. */
    public String file() {
        return file;
    }

    /** Returns the byte offset in the damaged file at which the damage begins. */
    public long offset() {
        return offset;
    }
}
