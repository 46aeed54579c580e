package dev.reknit.weaver.rules;

/**
 * A necessary condition on the names in a class file for a pointcut to select one of its methods. It is fast, and has
 * no false negatives.
 */
@FunctionalInterface
interface NameTest {
    /** The test that always passes. */
    NameTest MAYBE = names -> true;

    boolean passes(ClassNames names);

    /** Returns the conjunction of two tests. */
    static NameTest both(NameTest one, NameTest other) {
        if (one == MAYBE || other == MAYBE) {
            return one == MAYBE ? other : one;
        }
        return names -> one.passes(names) && other.passes(names);
    }

    /** Returns the disjunction of two tests. */
    static NameTest either(NameTest one, NameTest other) {
        return one == MAYBE || other == MAYBE ? MAYBE : names -> one.passes(names) || other.passes(names);
    }
}
