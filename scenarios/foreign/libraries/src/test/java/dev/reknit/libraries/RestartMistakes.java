package dev.reknit.libraries;

import static dev.reknit.libraries.Edits.NONE;
import static dev.reknit.libraries.Edits.accepted;
import static dev.reknit.libraries.Edits.library;
import static dev.reknit.libraries.Edits.option;
import static dev.reknit.libraries.Edits.replace;
import static dev.reknit.libraries.Edits.upgrade;
import static dev.reknit.libraries.Mistake.COUNT;
import static dev.reknit.libraries.Mistake.STEP;
import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.durable;
import static dev.reknit.libraries.Mistake.plain;

import java.util.List;
import java.util.stream.Stream;

/** The references, library objects and logged calls that recovery cannot rebuild, with their remedies. */
final class RestartMistakes {
    private static final String CALLS = "journal = JournalMode.CALLS";

    private static final String CYCLE = durable("""
            static class Member { final Team team; Member() { team = new Team(Set.of(this)); } }
            record Team(Set<Member> members) { }
            Team team;
            int n;
            Object show() { return n + " " + (team.members().iterator().next().team == team); }
            @Journaled void step() { if (n++ == 0) { team = new Member().team; } }""");

    private static final String FORM = library("""
            public static class Part implements java.io.Serializable {
                public int size;
                private void readObject(java.io.ObjectInputStream in) throws Exception { in.defaultReadObject(); }
            }""") + durable("""
            org.parts.Self.Part part = new org.parts.Self.Part();
            Object show() { return part.size; }
            @Journaled void step() { part.size++; }""");

    private static final String RESOLVE = " public static class Fast extends Part { }"
            + " private Object readResolve() { Part fast = new Fast(); fast.size = size; return fast; }";

    private static final String ADDING =
            Mistake.replayed(COUNT + "@Journaled void add(int more) { n += more; } void step() { add(1); }");

    private static final String RATED = caller(
                    "data.step();",
                    COUNT + "static Integer rate = Integer.getInteger(\"Self\"); @Journaled void step() { n += rate; }")
            .replace(
                    "@Checkpointed static",
                    option("-DSelf=1") + accepted("uses the static field") + "@Checkpointed(" + CALLS + ") static");

    private static final String REFUSING = RATED.replace(CALLS, CALLS + ", onDivergence = OnDivergence.REFUSE");

    private static final String TWO_STATES = plain("""
            @Checkpointed static class Old { int sum = 10; @Journaled void step() { sum++; } }
            @Checkpointed static class Data { int sum; @Journaled void step() { sum++; } }
            final Data data = new Data();
            Object show() { return data.sum; }
            void step() { new Old().step(); data.step(); }""");

    private static final Edits.Edit MERGED = replace(
            "@Checkpointed static class Old { int sum = 10; @Journaled void step() { sum++; } }", "",
            "new Old().step();", "",
            "@Checkpointed static", "@FormerNames(\"com.acme.Self$Old\") @Checkpointed static");

    private static final String COLLIDING = durable(
            "record Part(int n) { } Set<Part> all = new HashSet<>(); int n; Object show() { return all.size(); }"
                    + " @Journaled void step() { all.add(new Part(n++)); all.add(new Part(n++)); }");
    private static final String EQUAL =
            "public boolean equals(Object other) { return true; } public int hashCode() { return 0; }";

    static final List<Mistake> OF_RESTARTS = Stream.of(
                    upgrade(
                            "Cycle",
                            CYCLE,
                            NONE,
                            "reference cycle|Make one of the fields not final",
                            "2 true",
                            replace("final Team team", "Team team")),
                    upgrade(
                            "RecordCycle",
                            durable("""
                                    static class Member { Team team; }
                                    record Team(Member lead) { }
                                    Team team;
                                    int n;
                                    Object show() { return n + " " + (team.lead().team == team); }
                                    @Journaled void step() { if (n++ == 0) { team = new Team(new Member()); team.lead().team = team; } }"""),
                            replace("{ Team team; }", "{ final Team team = null; }", "team.lead().team = team;", ""),
                            "reference cycle|Make one of the fields not final",
                            "2 true",
                            replace("final Team team = null", "Team team")),
                    upgrade(
                            "Unreadable",
                            FORM,
                            replace("in.defaultReadObject();", "in.defaultReadObject(); in.readLong();"),
                            "cannot be read|Use the version of the library that wrote it",
                            "2",
                            replace(" in.readLong();", "")),
                    upgrade(
                            "Resolved",
                            FORM.replace("org.parts.Self.Part part", "final org.parts.Self.Part part"),
                            replace("public int size;", "public int size;" + RESOLVE),
                            "cannot be filled in place. Make the field that holds it not final",
                            "2",
                            replace("final org.parts", "org.parts")),
                    upgrade(
                            "ResolvedCycle",
                            library(
                                            "public static class Part implements java.io.Serializable { public int size; public Object owner;"
                                                    + RESOLVE + " }")
                                    + durable(STEP + """
                                            static class Owner { final org.parts.Self.Part part = new org.parts.Self.Part(); Owner() { part.owner = this; } }
                                            org.parts.Self.Part part = new Owner().part;"""),
                            NONE,
                            "cannot be filled in place. Make the field that holds it not final",
                            "2",
                            replace("final org.parts", "org.parts")),
                    upgrade(
                            "ResolvedHolder",
                            FORM.replace(
                                    "public int size;",
                                    "public int size; public List<String> tags = new ArrayList<>();"),
                            replace("public int size;", "public int size;" + RESOLVE),
                            "cannot be filled in place. Use the version of the library that wrote it",
                            "2",
                            replace(RESOLVE, "")),
                    upgrade(
                            "Dropped",
                            FORM,
                            replace("size", "length"),
                            "cannot be recovered|If the field was renamed, annotate it with @FormerNames",
                            "2",
                            replace("public int length", "@FormerNames(\"size\") public int length")),
                    upgrade(
                            "Unset",
                            FORM.replaceAll("private void readObject.*", ""),
                            replace(
                                    "public int size;",
                                            "public int size; public final List<String> tags = new ArrayList<>();",
                                    "return part.size;", "return part.size + \" \" + part.tags;"),
                            "RECOVERY_FIELDS_UNSET|make the fields not final and set them in an @AfterRecovery method",
                            "2 []",
                            replace(
                                    "public final List",
                                    "public List",
                                    "public int size;",
                                    "public int size; @AfterRecovery private void reset() { tags = new ArrayList<>(); }")),
                    upgrade(
                            "Ordered",
                            durable("""
                                    final Set<Integer> all = new TreeSet<>((a, b) -> b - a);
                                    final List<Set<Integer>> copies = new ArrayList<>();
                                    Object show() { return copies; }
                                    @Journaled void step() { all.add(all.size()); copies.add(new TreeSet<>((SortedSet<Integer>) all)); }"""),
                            replace("all", "ids"),
                            "Self.all, which the constructor no longer sets. Restore the field, or annotate its replacement with @FormerNames(\"com.acme.Self.all\")",
                            "[[0], [1, 0]]",
                            replace("ids", "all"),
                            replace(
                                    "final Set<Integer> ids",
                                    "@FormerNames(\"com.acme.Self.all\") final Set<Integer> ids")),
                    upgrade(
                            "Reversed",
                            durable("""
                                    static final Comparator<Integer> DOWN = (a, b) -> b - a;
                                    Set<Integer> all;
                                    Object show() { return all; }
                                    @Journaled void step() { if (all == null) { all = new TreeSet<>(DOWN); } all.add(all.size()); }"""),
                            replace("DOWN", "BACK"),
                            "Self.DOWN, which no longer exists. Restore the field",
                            "[1, 0]",
                            replace("BACK", "DOWN")),
                    upgrade(
                            "Immutable",
                            durable(STEP + "Optional<List<String>> names = Optional.of(List.of(\"a\"));"),
                            replace("<String>> names = Optional.of(List.of(\"a\"))", "<Integer>> names"),
                            "Restore the field's former type, and add a field with another name",
                            "2",
                            replace(
                                    "Optional<List<Integer>> names",
                                    "Optional<List<String>> names; Optional<List<Integer>> numbers")),
                    upgrade(
                            "Refused",
                            COLLIDING,
                            replace("(int n) { }", "(int n) { " + EQUAL + " }"),
                            "Restore the former equals",
                            "4",
                            replace(EQUAL, "")),
                    upgrade(
                            "AcceptedLoss",
                            COLLIDING,
                            replace("(int n) { }", "(int n) { " + EQUAL + " }"),
                            "set reknit.store.default.acceptLoss = com.acme.Self",
                            "1",
                            replace(
                                    "@Checkpointed",
                                    option("-Dreknit.store.default.acceptLoss=com.acme.Self")
                                            + accepted("RECOVERY_ENTRIES_DROPPED") + "@Checkpointed")),
                    upgrade(
                            "Diverged",
                            REFUSING,
                            replace("-DSelf=1", "-DSelf=5"),
                            "Restore the inputs that the method reads",
                            "2",
                            replace("-DSelf=5", "-DSelf=1")),
                    upgrade(
                            "AcceptedRate",
                            REFUSING,
                            replace("-DSelf=1", "-DSelf=5"),
                            "accept the new behaviour with @Checkpointed(onDivergence = OnDivergence.LOG)",
                            "10",
                            replace("REFUSE", "LOG" + accepted("RECOVERY_DIVERGED"))),
                    upgrade(
                            "Throwing",
                            RATED,
                            replace("-DSelf=1", "-DSelf=none"),
                            "Fix the cause and restart",
                            "2",
                            replace("none", "1")),
                    upgrade(
                            "Injected",
                            RATED.replace("static Integer rate = Integer.getInteger(\"Self\");", "static Integer rate;")
                                    .replace(
                                            "Object show() { return data",
                                            "Self() { Data.rate = 1; } Object show() { return data"),
                            NONE,
                            "use @Checkpointed(recover = Recover.MANUAL) and call Checkpoints.recover(object) when it is set",
                            "2",
                            replace(
                                    CALLS,
                                    CALLS + ", recover = Recover.MANUAL",
                                    "rate = 1;",
                                    "rate = 1; Checkpoints.recover(data);")),
                    upgrade(
                            "Failed",
                            RATED.replace(CALLS, CALLS + ", recover = Recover.MANUAL")
                                    .replace(
                                            "final Data data = new Data();",
                                            "Data data = new Data(); Self() { Checkpoints.recover(data); }"),
                            replace(
                                    "Checkpoints.recover(data);",
                                    "Data.rate = null; try { Checkpoints.recover(data); } catch (StateRecoveryException e) { Data.rate = 1; Checkpoints.checkpoint(data); }"),
                            "Fix the cause of the earlier StateRecoveryException, then call Checkpoints.release with the object, and construct it again",
                            "2",
                            replace(
                                    "Checkpoints.checkpoint(data);",
                                    "Checkpoints.release(data); data = new Data(); Checkpoints.recover(data);")),
                    upgrade(
                            "Unrecovered",
                            caller("data.step();", STEP),
                            replace(
                                    "@Checkpointed",
                                    "@Checkpointed(recover = Recover.MANUAL)",
                                    "final Data data = new Data();",
                                    "final Data data = new Data(); Self() { data.step(); }"),
                            "Call Checkpoints.recover with it first",
                            "2",
                            replace("Self() { data.step(); }", "Self() { Checkpoints.recover(data); }")),
                    upgrade(
                            "Stern",
                            ADDING,
                            replace(
                                    "n += more;",
                                    "if (more < 2) { throw new IllegalArgumentException(); } n += more;",
                                    "add(1)",
                                    "add(2)"),
                            "keep the former one for its old entries, and give the new one the next version, @Journaled(version = 2)",
                            "3",
                            replace(
                                    "@Journaled",
                                    "@Journaled(name = \"add\") private void addAny(int more) { n += more; } @Journaled(version = 2)")),
                    upgrade(
                            "Gone",
                            ADDING,
                            replace("add", "plus"),
                            "Add one, which may be private, to replay the old entries",
                            "2",
                            replace("@Journaled", "@Journaled private void add(int more) { n += more; } @Journaled")),
                    upgrade(
                            "Shorter",
                            ADDING,
                            replace("int more", "", "+= more", "+= 5", "add(1)", "add()"),
                            "@Journaled(version = 2), and keep the former method to replay the old entries",
                            "6",
                            replace(
                                    "@Journaled",
                                    "@Journaled private void add(int more) { n += more; } @Journaled(version = 2)")),
                    upgrade(
                            "Posted",
                            caller("data.step();", """
                                    static final Semaphore delivered = new Semaphore(0);
                                    final Outbox<String> mail = new Outbox<>(any -> delivered.release());
                                    final Outbox<String> texts = new Outbox<>(any -> delivered.release());
                                    @Journaled void send() { mail.add("a"); mail.add("b"); }
                                    """ + STEP)
                                    .replace("data.step();", "data.send(); Data.delivered.acquire(2); data.step();")
                                    .replace("@Checkpointed static", "@Checkpointed(" + CALLS + ") static"),
                            replace(
                                    "mail",
                                    "letters",
                                    "final Outbox<String> letters",
                                    "@FormerNames(\"mail\") final Outbox<String> letters"),
                            "give the field its old name",
                            "2",
                            replace("@FormerNames(\"mail\") ", "", "letters", "mail")),
                    upgrade(
                            "OwnState",
                            TWO_STATES,
                            MERGED,
                            "To continue with com.acme.Self$Data, remove \"com.acme.Self$Old\" from @FormerNames",
                            "2",
                            replace("@FormerNames(\"com.acme.Self$Old\")", "")),
                    upgrade(
                            "FormerState",
                            TWO_STATES,
                            MERGED,
                            "to continue with the other, give the class @Checkpointed(name = \"com.acme.Self$Old\")",
                            "12",
                            replace("@Checkpointed", "@Checkpointed(name = \"com.acme.Self$Old\")")),
                    upgrade(
                            "Referring",
                            plain("""
                                    @Checkpointed static class Bank { int n; @Journaled void step() { n++; } }
                                    @Checkpointed static class Data { Bank bank; @Journaled void use(Bank it) { bank = it; } }
                                    final Data data = new Data();
                                    Object show() { return data.bank.n; }
                                    void step() { if (data.bank == null) { data.use(new Bank()); } data.bank.step(); }"""),
                            replace(
                                    "class Bank {",
                                    "class Bank { Bank(String host) { }",
                                    "new Bank()",
                                    "new Bank(\"a\")"),
                            "which is not loaded|Construct it before",
                            "2",
                            replace("final Data data", "final Bank first = new Bank(\"a\"); final Data data")))
            .flatMap(List::stream)
            .toList();

    private RestartMistakes() {}
}
