package org.library;

import java.util.*;

/** Unwoven objects that refer to their parent. */
public class Staff {
    private final List<Member> members = new ArrayList<>();

    public static class Member {
        private Staff staff;
        private int salary;

        public int salary() { return salary; }

        public void raise() { salary++; }
    }

    public Staff(int size) {
        while (members.size() < size) hire();
    }

    public Member hire() {
        Member hired = new Member();
        hired.staff = this;
        members.add(hired);
        return hired;
    }

    public List<Member> members() { return members; }

    public int total() { return members.stream().mapToInt(Member::salary).sum(); }
}
