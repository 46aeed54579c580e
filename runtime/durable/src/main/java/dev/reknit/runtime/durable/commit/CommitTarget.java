package dev.reknit.runtime.durable.commit;

/** A durable object as commits see it. They find it as the listener of the object's lock, which the caller holds. */
public interface CommitTarget {
    /** Returns its journal. Needs no lock. */
    CallJournal calls();

    /** Returns whether an atomic unit has constructed the object, and nothing of it is saved yet. */
    boolean isNewInUnit();

    /** The journal has a committed atomic unit that changed the object. */
    void changedByUnit();

    /** The journal has the outcome of the unit for which the object was in doubt. */
    void resolved();
}
