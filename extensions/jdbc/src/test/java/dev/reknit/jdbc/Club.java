package dev.reknit.jdbc;

import java.util.List;

/** A durable object in which some parts have unsaved fields, as all class loaders know it. */
public interface Club {
    interface Member {
        /** Returns the transient token of the member's card. */
        String token();

        /** Returns the points of the member's card, from a transient cache. */
        int points();
    }

    /** @param token null for a guest, who has no card, and so no unsaved fields */
    Member join(String token);

    boolean leave(Member member);

    void reward(Member member);

    List<Member> members();
}
