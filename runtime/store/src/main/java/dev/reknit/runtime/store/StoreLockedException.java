package dev.reknit.runtime.store;

/** Thrown when a store is already open, in this or another process. */
public final class StoreLockedException extends StoreException {
    private static final long serialVersionUID = 1;

    /**
     * The advice to give if the store is already open in this process, possibly through a copy of the runtime in
     * another class loader.
     */
    private static final String HERE =
            ". An application that stops before its process must close its stores, in contextDestroyed"
                    + " for instance: Reknit.shutdown()";

    private final String holder;

    /**
     * Creates the exception.
     *
     * @param folder where the store is
     * @param holder a description of the holder
     */
    public StoreLockedException(String folder, String holder) {
        super(
                "The store in " + folder + " is open already, by " + holder
                        + (holder.startsWith("this process") ? HERE : "")
                        + ". Close it there, or give this one another folder.",
                null);
        this.holder = holder;
    }

    /**
     * Creates the exception for an object of a shared store.
     *
     * @hidden Internal; not part of the API.
     */
    public StoreLockedException(String object, String holder, String remedy) {
        super("The object " + object + " is held by " + holder + ". " + remedy + ".", null);
        this.holder = holder;
    }

    /** Copies an exception from an I/O thread, to give it the stack of the thread that requested the store. */
    StoreLockedException(StoreLockedException there) {
        super(String.valueOf(there.getMessage()), there);
        this.holder = there.holder;
    }

    /** Describes the holder: its process, host and start time. */
    public String holder() {
        return holder;
    }
}
