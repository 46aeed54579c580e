package dev.reknit.benchmarks.state;

/** A map of orders with the keys 0, 1, 2 and so on, implemented by each contender. */
public interface Book {
    /** Makes a book of one contender, full of orders with the amount 0. */
    static Book of(String by, int entries) {
        return switch (by) {
            case "Plain" -> new PlainBook(entries);
            case "ByHand" -> new ByHandBook(entries);
            case "Reknit" -> new ReknitBook(entries);
            case "ReknitQuiet" -> Logs.quiet(new ReknitBook(entries));
            case "Vavr" -> new VavrBook(entries);
            case "Narayana" -> new NarayanaBook(entries);
            default -> new CopiedBook(entries, Copier.of(by));
        };
    }

    /** Replaces the orders with these ids in a scope that could be rolled back, and commits. */
    void keep(long[] ids, long amount);

    /** Replaces the orders with these ids, fails, and rolls back. Returns normally. */
    void fail(long[] ids, long amount);

    /** Describes an order. */
    String order(long id);
}
