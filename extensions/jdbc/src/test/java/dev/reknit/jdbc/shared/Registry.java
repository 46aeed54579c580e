package dev.reknit.jdbc.shared;

/** A repository of entities that can refer to other objects. */
public interface Registry {
    interface Entity {
        void refer(Object other);
    }

    /** Adds new entities with the ids from 0. */
    void fill(int count);

    Entity find(int id);

    Entity take(int id);

    void put(int id, Entity entity);

    void refer(int id, Object other);

    /** Returns a woven object whose fields are all final. */
    Object constant(int id);

    void atomically(Runnable task);
}
