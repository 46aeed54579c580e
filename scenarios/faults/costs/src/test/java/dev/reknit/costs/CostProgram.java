package dev.reknit.costs;

/** The programs in {@code src/test/resources/programs}. */
enum CostProgram {
    SHIPPING("Shipping", Growth.STATE, 900),
    SHOP("Shop", Growth.STATE, 900),
    GAME("Game", Growth.STATE, 900),
    ID_KEYS("IdKeys", Growth.STATE, 900),
    MONITORS("Monitors", Growth.STATE, 900),
    TIMER("Timed", Growth.STATE, 900),
    QUARTZ("Jobs", Growth.WORK, 300),
    ORDER_BOOK("Exchange", Growth.WORK, 300),
    JSOUP("Page", Growth.WORK, 200),
    LINKED_OBJECTS("Payroll", Growth.WORK, 200),
    WAITING_PAYMENT("Cart", Growth.WORK, 1_000),
    SKIPPED_ROWS("Batch", Growth.WORK, 500),
    BEANS("Beans", Growth.WORK, 100),
    BEANS_AND_ATOMIC("CountedBeans", Growth.WORK, 100);

    /** What the size of a program stands for. */
    enum Growth {
        /** The objects in its state. An item is one small call. */
        STATE,
        /** The items of one step: rows, orders, or the contents of a library object, which each call copies. */
        WORK
    }

    final String className;
    final Growth growth;
    final int smallSize;

    CostProgram(String className, Growth growth, int smallSize) {
        this.className = className;
        this.growth = growth;
        this.smallSize = smallSize;
    }

    boolean canBeDurable() {
        return growth == Growth.STATE && this != MONITORS;
    }
}
