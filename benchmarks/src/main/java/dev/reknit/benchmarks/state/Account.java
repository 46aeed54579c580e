package dev.reknit.benchmarks.state;

/** A small object, implemented by each contender. */
public interface Account {
    /** Makes an account of one contender, with the balance 0. */
    static Account of(String by) {
        return switch (by) {
            case "Plain" -> new PlainAccount();
            case "ByHand" -> new ByHandAccount();
            case "Reknit" -> new ReknitAccount();
            case "ReknitQuiet" -> Logs.quiet(new ReknitAccount());
            case "Narayana" -> new NarayanaAccount();
            default -> new CopiedAccount(Copier.of(by));
        };
    }

    /** Opens a scope that could be rolled back, and does nothing in it. */
    void nothing();

    /** Sets the balance, fails, and rolls back. Returns normally. */
    void fail(long balance);

    /** The balance. */
    long balance();
}
