package com.acme;

import dev.reknit.*;
import java.util.*;
import org.library.Declined;

/** A call changes keys by transient and ephemeral fields, and fails before it can fill their set again. */
public class Badges {
    private final Set<Badge> badges;

    static class Badge {
        private int id;

        void renew() { id += 100; }

        @Override
        public int hashCode() { return id; }
    }

    static class DayBadge extends Badge {
        private transient int day;

        @Override
        void renew() { day++; }

        @Override
        public int hashCode() { return day; }
    }

    static class GuestBadge extends Badge {
        @Ephemeral private int visit;

        @Override
        void renew() { visit++; }

        @Override
        public int hashCode() { return visit; }
    }

    Badges(Set<Badge> badges) { this.badges = badges; }

    @Checkpointed
    void renew() {
        for (Badge each : badges) each.renew();
        throw new Declined();
    }

    public static void main(String[] args) {
        for (List<Badge> all : List.of(List.<Badge>of(new DayBadge()), List.of(new Badge(), new GuestBadge()))) {
            renewAndPrint(new HashSet<>(all), all);
            renewAndPrint(new LinkedHashSet<>(all), all);
        }
    }

    private static void renewAndPrint(Set<Badge> set, List<Badge> all) {
        try {
            new Badges(set).renew();
        } catch (Declined expected) {
            System.out.println(set.containsAll(all));
        }
    }
}
