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
}
