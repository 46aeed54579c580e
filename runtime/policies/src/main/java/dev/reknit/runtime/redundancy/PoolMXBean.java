package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Description;
import java.util.List;

/** A redundant field of a class, with the instances behind it in each of the class's objects. */
@Description("The pools of a @Redundant field, across all objects of its class")
public interface PoolMXBean {
    @Description("Each instance with its state, such as mirror-2: EJECTED for 3000 ms, 5 failures; grouped by owner")
    List<String> getMembers();

    @Description("Instances in service")
    int getInUse();

    @Description("Instances that are ejected or down")
    int getEjected();

    @Description("Sends no new calls to the member with this id")
    default void drain(String id) {
        throw new UnsupportedOperationException();
    }

    @Description("Returns the drained member with this id to service")
    default void resume(String id) {
        throw new UnsupportedOperationException();
    }

    @Description("Sends all calls to the member with this id first, while it is healthy")
    default void prefer(String id) {
        throw new UnsupportedOperationException();
    }

    @Description("Lets the strategy choose the member again")
    default void clearPreference() {
        throw new UnsupportedOperationException();
    }
}
