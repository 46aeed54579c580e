package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Description;
import java.util.List;

/** A redundant field of a class, with the instances behind it in each of the class's objects. */
@Description("A redundant field of a class, with the instances behind it in each of the class's objects")
public interface PoolMXBean {
    @Description(
            "Each instance with its state, such as mirror-2: EJECTED for 3000 ms, 5 failures; those of one object after another")
    List<String> getMembers();

    @Description("How many instances get calls")
    int getInUse();

    @Description("How many instances get no calls for a while, or are down")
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
