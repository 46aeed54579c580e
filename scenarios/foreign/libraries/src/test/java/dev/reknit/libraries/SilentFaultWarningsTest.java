package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build warns of forms that are silently wrong. Each program is built with {@code failOnWarning}. */
@Tag("integration")
class SilentFaultWarningsTest {
    private static final String FAULTS = """
            interface Carrier { String address(); }
            record Van(String address) implements Carrier {}
            class Unit implements java.io.Serializable {
                static final Map<String, Unit> ALL = new HashMap<>();
                final String name;
                Unit(String name) { this.name = name; }
                static Unit of(String name) { return ALL.computeIfAbsent(name, Unit::new); }
                private Object readResolve() { return of(name); }
            }
            class Nothing implements java.io.Serializable {
                static final Nothing INSTANCE = new Nothing();
                private Object readResolve() { return INSTANCE; }
            }
            class Invoice {
                final String number;
                final kotlin.Lazy<Integer> size;
                Invoice(String number) { this.number = number; size = kotlin.LazyKt.lazy(number::length); }
            }
            @Checkpointed(recoverFinals = true) public class Desk {
                %s private final List<Carrier> carriers = new ArrayList<>();
                @Redundant(from = "carriers")
                @Idempotent private Carrier carrier;
                private Unit unit;
                private Nothing nothing;
                private Invoice invoice;
                Desk(String address) { carriers.add(new Van(address)); }
                @Journaled void open() { unit = Unit.of("kg"); nothing = Nothing.INSTANCE; invoice = new Invoice("R-1"); }
                @Journaled void add(String address) { carriers.add(new Van(address)); }
                public static void main(String[] arguments) {
                    Desk desk = new Desk(arguments[0]);
                    if (desk.unit == null) { desk.open(); }
                    System.out.println(desk.carrier.address() + " " + (desk.unit == Unit.of("kg")) + " "
                            + (desk.nothing == Nothing.INSTANCE) + " " + desk.invoice.size.getValue());
                }
            }""";

    @TempDir
    Path folder;

    @Test
    void reportedFaults_occur_andKeepTheirRules() throws Exception {
        DeclaringProgram program = build(FAULTS.formatted(""));

        assertThat(program.problems()).map(Problem::code).containsExactly(WeaveCode.STATE_HAS_POOL_INSTANCES);
        assertThat(program.run(false, "old")).isEqualTo("old true true 3");
        assertThat(program.run(false, "new")).isEqualTo("old true true 3");
    }

    @Test
    void agent_logsTheWarnings_andTheAdviceForPoolsHelps() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.AGENT, folder).build(FAULTS.formatted(""), List.of());
        assertThat(program.run(false, "old")).startsWith("old");
        assertThat(program.log()).contains("STATE_HAS_POOL_INSTANCES");

        program.build(FAULTS.formatted("@Ephemeral"), List.of());

        assertThat(program.run(false, "new")).startsWith("new");
        assertThat(program.log()).doesNotContain("STATE_HAS_POOL_INSTANCES");
    }

    @Test
    void instancesOfAPool_areReportedOnlyIfTheyAreState() throws Exception {
        assertThat(warnings(
                        WeaveCode.STATE_HAS_POOL_INSTANCES,
                        "pool (\\S+) .* field (\\w+)",
                        """
                interface Carrier { @Idempotent void book(); }
                class Van implements Carrier { public void book() {} }
                @Ephemeral interface Service { void book(); }
                class Stateless { List<Carrier> all; @Redundant(from = "all") Carrier pool; @Retry void run() {} }
                class Base { Carrier[] inherited; @Redundant(from = "inherited") Carrier ofBase; }
                class RolledBack extends Base {
                    int n;
                    List<Service> services;
                    @Redundant(from = "services")
                    @Idempotent Service service;
                    @Checkpointed void run() { n++; }
                }
                class Route { List<Carrier> stops; @Redundant(from = "stops") Carrier next; }
                @Checkpointed public class Desk {
                    private Route route;
                    private final List<Carrier> listed = new ArrayList<>();
                    private final List<Van> vans = new ArrayList<>();
                    private final List<String> addresses = new ArrayList<>();
                    @Ephemeral private final List<Carrier> marked = new ArrayList<>();
                    private final List<Carrier> declared = new ArrayList<>();
                    private static final List<Carrier> CONSTANT = List.of();
                    List<Van> fleet() { return vans; }
                    List<Van> created() { return addresses.stream().map(each -> new Van()).toList(); }
                    List<Carrier> marked() { return marked; }
                    @Journaled void hire() { listed.add(new Van()); List.of(1).forEach(each -> vans.add(new Van())); }
                    @Redundant(from = "listed")
                    @Idempotent private Carrier byField;
                    @Redundant(from = "fleet")
                    @Idempotent private Carrier byGetter;
                    @Redundant(from = "created")
                    @Idempotent private Carrier a;
                    @Redundant(from = "marked")
                    @Idempotent private Carrier b;
                    @Redundant(from = "declared")
                    @Idempotent private Carrier c;
                    @Redundant(from = "CONSTANT")
                    @Idempotent private Carrier d;
                }""",
                        "reknit/ephemeral = com.acme.Desk.declared"))
                .containsExactlyInAnyOrder(
                        "Desk.byField listed", "Desk.byGetter vans", "Route.next stops", "Base.ofBase inherited");
    }

    @Test
    void fixedInstancesOfADurablePool_areRejected_untilTheyAreEphemeral() throws Exception {
        String fixed = FAULTS.replace("@Journaled void add(String address) { carriers.add(new Van(address)); }", "");

        DeclaringProgram program = new DeclaringProgram(Way.AGENT, folder).build(fixed.formatted(""), List.of());
        assertThat(program.run(false, "old"))
                .doesNotStartWith("old")
                .contains("Exception in thread", "pool Desk.carrier", "mark the field carriers @Ephemeral");

        assertThat(build(fixed.formatted("@Ephemeral")).run(false, "new")).startsWith("new");
    }

    @Test
    void poolInstanceThatCannotBeSaved_failsTheCallWithTheFieldToMark() throws Exception {
        assertThat(build("""
                interface Carrier { void book(); }
                class Van implements Carrier { final Object socket = new java.net.Socket(); public void book() {} }
                @Checkpointed public class Desk {
                    private final List<Carrier> carriers = new ArrayList<>(List.of(new Van()));
                    @Redundant(from = "carriers")
                    @Idempotent private Carrier carrier;
                    private int booked;
                    @Journaled void book() { System.out.println("ran"); booked++; }
                    @Journaled void dismiss() { carriers.clear(); }
                    public static void main(String[] arguments) {
                        Desk desk = new Desk();
                        try { desk.book(); } catch (StateCaptureException e) { System.out.println(e.getMessage()); }
                        System.out.println(desk.booked);
                    }
                }""").run(false))
                .startsWith("ran")
                .contains("Desk.carriers[0].socket", "The field to mark is carriers")
                .endsWith("0");
    }

    /** Kotlin compiles {@code val total by lazy} to the field {@code total$delegate}. */
    @Test
    void lazyValues_areRejectedOnlyBesideDurableStateThatMayChange() throws Exception {
        List<String> problems = new Project(Way.BUILD, folder).module("""
                package com.acme;
                class Document { kotlin.Lazy<Integer> pages$delegate; }
                class Invoice extends Document { final List<Integer> lines = null; kotlin.Lazy<Integer> total$delegate; }
                interface Line {}
                class Fee implements Line { int cents; kotlin.Lazy<Integer> tax$delegate; }
                record Money(long cents, java.time.DayOfWeek day, java.math.BigDecimal rate) {}
                class Fixed { final Money sum = null; final String unit = null; kotlin.Lazy<String> text$delegate; }
                class Client { int calls; kotlin.Lazy<Integer> port$delegate; }
                class RolledBack { int n; kotlin.Lazy<Integer> sum$delegate; @Checkpointed void run() { n++; } }
                @Checkpointed class Fees { private Line line; }
                @Checkpointed class Books {
                    private final List<Invoice> invoices = new ArrayList<>();
                    private Fixed fixed;
                    private kotlin.Lazy<Integer> own$delegate;
                    private static kotlin.Lazy<Integer> shared$delegate;
                    private transient kotlin.Lazy<Integer> cache$delegate;
                    @Ephemeral private kotlin.Lazy<Integer> marked$delegate;
                    @Ephemeral private Client client;
                }""").problems();

        assertThat(problems)
                .map(each -> each.replaceFirst("ERROR .* lazy value (\\S+), .*with a getter", "$1"))
                .containsExactlyInAnyOrder("Books.own", "Invoice.total", "Document.pages", "Fee.tax");
    }

    @Test
    void readResolve_isRejectedOnlyWhereRecoveryCannotCallIt() throws Exception {
        String interns = "Object readResolve() { return Known.ALL.get(this); } int uses;";
        String source = """
                import java.io.Serializable;
                class Known { static final Map<Object, Object> ALL = new HashMap<>(); }
                class Unit implements Serializable { INTERNS }
                abstract class Base { INTERNS }
                class Heir extends Base implements Serializable {}
                interface Shape {}
                class Circle implements Shape, Serializable { INTERNS }
                record Code(String text) implements Serializable { Object readResolve() { return Known.ALL.get(this); } }
                class Hiding { private INTERNS }
                class Unrelated extends Hiding implements Serializable {}
                class NotSerializable { INTERNS }
                class Rebuilt implements Serializable { INTERNS @AfterRecovery void rebuild() {} }
                enum Size { SMALL; Object readResolve() { return Known.ALL.get(this); } }
                class Amount implements Serializable {
                    static final Amount ZERO = new Amount(0);
                    final int cents;
                    Amount(int cents) { this.cents = cents; }
                    Object readResolve() { return cents == 0 ? ZERO : this; }
                }
                class Outside implements Serializable { INTERNS }
                class RolledBack { Outside outside; @Checkpointed void run() { outside = null; } }
                @Checkpointed public class Stock {
                    private List<Unit> units; private Heir heir; private Shape shape; private Code code;
                    private Unrelated unrelated; private NotSerializable plain; private Rebuilt rebuilt;
                    private Size size; private Amount amount; private org.joda.money.CurrencyUnit ofALibrary;
                    @Ephemeral private Outside outside;
                }""";
        assertThat(rejectedClasses(source.replace("INTERNS", interns))).containsExactlyInAnyOrder("Unit", "Heir");
        assertThat(rejectedClasses(
                        source.replace("INTERNS", interns).replace("private List<Unit> units; private Heir heir;", "")))
                .containsExactly("Circle");
    }

    private List<String> rejectedClasses(String source) throws Exception {
        return build(source).problems().stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .map(each -> each.message().replaceFirst(".*? com.acme.(\\w+), whose readResolve .*", "$1"))
                .toList();
    }

    @Test
    void loadedEntity_isFollowedIntoTheMethodsOfTheClass() throws Exception {
        assertThat(build("""
                class Account { private int balance; int balance() { return balance; } void debit() { balance--; } }
                interface Accounts { Account find(String id); Optional<Account> byId(); List<Account> all(); }
                class Base { void inherited(Account a) { pass(a); } private void pass(Account a) { a.debit(); } }
                public class Billing extends Base {
                    @Ephemeral Accounts accounts;
                    private Account load() { return accounts.find("a"); }
                    private void charge(Account a) { a.debit(); }
                    private void second(long amount, Account from, Account to) { from.balance(); to.debit(); }
                    private static void relay(int times, Account a) {
                        Account b = a;
                        if (times > 0) relay(0, b); else b.debit();
                    }
                    private void replace(Account a) { a = new Account(); a.debit(); }
                    private Account copy(Account a) { return new Account(); }
                    @Checkpointed private void covered(Account a) { a.debit(); }

                    @Retry @Checkpointed void direct() { charge(accounts.find("a")); }
                    @Retry @Checkpointed void both() { second(1, load(), load()); }
                    @Retry @Checkpointed void twice() { charge(new Account()); charge(load()); }
                    @Retry @Checkpointed void recursive() { relay(1, load()); }
                    @Retry @Checkpointed void ofBase() { inherited(load()); }
                    @Retry @Checkpointed void loop() { for (Account each : accounts.all()) charge(each); }
                    @Retry @Checkpointed void reference() { accounts.byId().ifPresent(this::charge); }
                    @Retry @Checkpointed void unbound() { accounts.all().forEach(Account::debit); }
                    @Retry @Checkpointed void captured() { Account a = load(); Runnable r = () -> a.debit(); r.run(); }
                    @Retry @Checkpointed void nested() { covered(load()); }

                    @Retry @Checkpointed void given(Account a) { charge(a); }
                    @Retry @Checkpointed void otherArgument(Account a) { second(1, load(), a); }
                    @Retry @Checkpointed void created() { load(); charge(new Account()); }
                    @Retry @Checkpointed void replaced() { replace(load()); }
                    @Retry @Checkpointed void copied() { charge(copy(load())); }
                    @Retry @Checkpointed void mapped() { accounts.byId().map(this::copy).ifPresent(this::charge); }
                    @Checkpointed void once() { charge(load()); }
                }""").problems())
                .allMatch(each -> each.severity() == Problem.Severity.ERROR)
                .map(each -> each.member().replace("()", ""))
                .containsExactly(
                        "direct",
                        "both",
                        "twice",
                        "recursive",
                        "ofBase",
                        "loop",
                        "reference",
                        "unbound",
                        "captured",
                        "nested");
    }

    @Test
    void loadedEntity_isDebitedOnce_orTheMethodIsRefused() throws Exception {
        DeclaringProgram program = build("""
                class Account { int balance; void debit() { balance--; } }
                class Wallet extends Account { int coins; @Checkpointed void pay() { coins--; } }
                class Accounts {
                    Wallet cached;
                    Wallet find() { return cached == null ? cached = new Wallet() : cached; }
                }
                public class Billing {
                    @Ephemeral final Accounts accounts = new Accounts();
                    @Ephemeral int requests;
                    private void remote() { if (++requests == 1) throw new IllegalStateException(); }
                    private void charge(Account a) { a.debit(); remote(); }
                    private void pay(Wallet w) { w.pay(); remote(); }
                    @Retry(jitter = 0) @Checkpointed void plain() { charge(accounts.find()); }
                    @Retry(jitter = 0) @Checkpointed void advised() { pay(accounts.find()); }
                    @Retry(jitter = 0) @Checkpointed(arguments = true) void given(Account a) { charge(a); }
                    public static void main(String[] arguments) {
                        List<java.util.function.Consumer<Billing>> calls =
                                List.of(Billing::plain, Billing::advised, each -> each.given(each.accounts.find()));
                        for (var call : calls) {
                            Billing billing = new Billing();
                            try {
                                call.accept(billing);
                            } catch (IllegalStateException refused) {
                                System.out.print(refused.getMessage().contains("change it twice") + " ");
                                continue;
                            }
                            System.out.print(billing.accounts.cached.balance + billing.accounts.cached.coins + " ");
                        }
                    }
                }""");

        assertThat(program.problems()).map(Problem::member).containsExactly("plain()");
        assertThat(program.run(false)).isEqualTo("true -1 -1");
    }

    /** Returns the two groups of a pattern in each warning with a code. */
    private List<String> warnings(WeaveCode code, String pattern, String source, String... settings) throws Exception {
        List<Problem> problems = build(source, settings).problems();
        assertThat(problems).noneMatch(each -> each.severity() == Problem.Severity.ERROR);
        return problems.stream()
                .filter(each -> each.code() == code)
                .map(each -> each.message().replaceFirst(".*?" + pattern + ".*", "$1 $2"))
                .toList();
    }

    private DeclaringProgram build(String source, String... settings) throws Exception {
        return new DeclaringProgram(Way.BUILD, folder).build(source, List.of(settings));
    }
}
