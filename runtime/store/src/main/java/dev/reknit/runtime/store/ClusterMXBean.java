package dev.reknit.runtime.store;

import dev.reknit.runtime.Description;
import java.util.List;
import java.util.Map;

/**
 * The members of a replicated store, through one of them: {@code dev.reknit:type=Cluster,name="STORE"}. Operations return when they are done. If that is not possible, they throw
 * an {@link IllegalStateException} that says why.
 */
@Description("The members of a replicated store, through one of them")
public interface ClusterMXBean {
    @Description("The name of this member")
    String getMember();

    @Description("Asks all members how they stand; sorted by name. Needs no majority")
    List<MemberStatus> getMembers();

    @Description("The meters ft.cluster.* of this member, by name and tags")
    Map<String, Long> getMeters();

    /**
     * Admits a program that runs and waits for that. It has a vote when it has caught up. It takes the place of a member with its name that does not answer.
     *
     * @param address {@code HOST:PORT}
     */
    @Description("Admits a program that runs and waits for that")
    void add(String name, String address);

    @Description("Takes a member out, whether it runs or not. Refused if the rest would have no majority that runs")
    void remove(String name);

    @Description("Has a member lead")
    void lead(String name);

    /**
     * Gives up a call that no member can make, so that its object goes on. Refused unless all members answer, and none has made it.
     *
     * @param index of its entry in the log, as {@link MemberStatus#problem} names it
     */
    @Description("Gives up a call that no member can make, so that its object goes on")
    void skip(long index);

    @Description("Backs up all objects to reknit.store.<name>.backup.to; returns the number of the backup")
    long backUp();
}
