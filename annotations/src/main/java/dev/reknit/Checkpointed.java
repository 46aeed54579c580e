package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * On a method, rolls back the object's state when the method throws. On a class, also makes its objects durable.
 *
 * <pre>{@code
 * @Checkpointed
 * void book(Order order) throws RejectedException { ... }
 * }</pre>
 *
 * <p>The state is everything reachable through the object's fields, except fields that are {@code static} or
 * {@link Ephemeral}. A {@code transient} field is rolled back unless it holds a service, but is not saved. Objects are
 * restored in place, so references held elsewhere stay valid. Woven classes, and the JDK collections that they create,
 * record their changes in an undo log, so the cost of a call depends on its changes and not on the size of the state.
 * Immutable values are shared. Anything else is copied when the call starts or first accesses it. A field that cannot
 * be captured, such as a thread, stream or iterator, fails the build. See {@code docs/state/checkpoint.md}.
 *
 * <p>The entities that the call has received as arguments or results are rolled back too, and so are its nested calls.
 * All other objects keep their changes. Other threads may write the state only by annotated methods, and their writes
 * stay. If another thread has since changed the same data, the call's change stays too, a suppressed
 * {@link StateRestoreException} reports that, and by default no policy repeats the call. {@link Ephemeral} prevents
 * such conflicts for a service, and {@link Atomic} for data.
 *
 * <p>Checkpointed calls hold a reentrant lock on their object. A deadlock throws {@link CheckpointDeadlockException}.
 * Calls nest: an inner call that throws rolls back its own changes, and an outer call rolls back everything. With
 * {@link Retry}, every attempt starts from the same state.
 *
 * <p>The caller receives the original exception. If part of the state cannot be restored, the rest still is, and a
 * suppressed {@link StateRestoreException} names that part. If a direct field of the object cannot be copied,
 * {@link StateCaptureException} is thrown before the method runs. An uncopyable object that the method reaches later
 * does not stop it; if the call then fails, a {@link StateRestoreException} names that object.
 *
 * <p><b>On a class</b>, every non-private instance method that may change state is a checkpointed call. Checkpoints of
 * the state are written to a {@linkplain #store() store}. An object that is constructed later with the same
 * {@linkplain #name() name} and {@link Key}, even in another process, recovers the last checkpoint and all
 * {@link Journaled} calls since:
 *
 * <pre>{@code
 * @Checkpointed(every = 1_000, keep = 3)
 * class OrderBook {
 *     @Key private final String market;
 *     private final Map<Long, Order> orders = new HashMap<>();
 *
 *     OrderBook(String market) { this.market = market; }      // here the state is recovered
 *
 *     @Journaled
 *     void place(Order order) { ... }                         // durable when it returns
 * }
 * }</pre>
 *
 * <p>Final fields get their saved values too; see {@link #recoverFinals()}. Only one live object may have a given name
 * and key. {@code docs/reference/durability.md} states the guarantees.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Checkpointed {

    /** The exceptions that cause a rollback, including subclasses. */
    Class<? extends Throwable>[] restoreOn() default {Throwable.class};

    /** The exceptions that cause no rollback, including subclasses; takes precedence over {@link #restoreOn()}. */
    Class<? extends Throwable>[] skipOn() default {};

    /**
     * Whether all arguments, and the objects reachable from them, are rolled back too. Entities and parts of the state
     * always are. A method that changes a collection which it is given must set this attribute, to either value.
     */
    boolean arguments() default false;

    /**
     * Whether a result that {@link Classify} counts as failed is rolled back like an exception. With {@link Retry},
     * {@link Redundant} or {@link Fallback}, it always is. On a class, it applies to the methods that have
     * no state annotation.
     * Example: {@code rollBackFailedResult = true}.
     */
    boolean rollBackFailedResult() default false;

    /**
     * On a method of a durable class: declares that the method changes no state. In a shared store it then locks no
     * row, unless it runs in a transaction that has called an {@link Atomic} method. In any store, a call that does
     * change state is rolled back, and throws {@link IllegalStateException}. Transient fields may change.
     *
     * <pre>{@code
     * @Checkpointed(readOnly = true)
     * int quantity(String article) { return lines.getOrDefault(article, 0); }
     * }</pre>
     */
    boolean readOnly() default false;

    /**
     * On a class: the name of its objects in the store, which lets you rename or move the class. Default: the class's
     * binary name.
     */
    String name() default "";

    /**
     * On a class: the name of its store, as in {@code reknit.store.<name>.folder}. Default: the store {@code default},
     * in the folder {@code reknit-store} of the working directory.
     */
    String store() default "default";

    /** On a class: the number of successful calls after which a checkpoint is written; 0 disables this trigger. */
    int every() default 0;

    /**
     * On a class: the time between checkpoints of a changed object, in {@link #intervalUnit()}. With 0, a change
     * that is not {@linkplain Journaled journaled} is saved after two seconds, or after up to a minute if the object is
     * costly to save. {@link #AUTO} derives the time from the measured cost of a checkpoint and the failure rate.
     */
    @InUnit("intervalUnit")
    long interval() default 0;

    /** The unit of {@link #interval()}. */
    ChronoUnit intervalUnit() default ChronoUnit.SECONDS;

    /** On a class: how many checkpoints of an object are kept, 1 or more. Default: 2. */
    int keep() default 2;

    /** On a class: when an object gets its saved state. */
    Recover recover() default Recover.AUTO;

    /**
     * On a class: declares that its final fields are data, except those that are {@link Ephemeral}.
     *
     * <p>Recovery gives each final field its saved value, with or without this attribute. That would be wrong for a
     * setting or a service. So the build asks for this declaration, or for {@code @Ephemeral}, if a final field is set
     * from a constructor argument other than the key, a system property, an environment variable or a static
     * variable. Recovery asks for it if a constructor gives a final field another immutable value than the saved one,
     * unless that value comes from a clock, a random source or an atomic counter.
     *
     * <pre>{@code
     * @Checkpointed(recoverFinals = true)
     * class Invoice {
     *     private final String customer;          // the saved customer
     *     @Ephemeral private final int fee;       // today's fee
     *
     *     Invoice(String customer, int fee) { ... }
     * }
     * }</pre>
     *
     * <p>A collection or another mutable object is filled with its saved contents, and its final fields are recovered
     * too. The code decides the class, capacity and order of a collection. Without this declaration, recovery is
     * rejected if such an object cannot take the contents, or if filling it changes a singleton. Lock objects and
     * injected beans are not state, and lambdas and custom clocks are saved by name, so they stay as constructed.
     */
    boolean recoverFinals() default false;

    /**
     * On a class: declares that no {@link AfterRecovery} method recognizes old objects by an unset field.
     *
     * <p>A field that was added to a class of the state gets the value of its initializer, in the objects that were
     * saved without it. If that class or the durable class has an {@code @AfterRecovery} method, a non-final field is
     * left to that method instead, and recovery is rejected if it stays null, 0 or false. With this declaration, the
     * initializer runs first in those classes too.
     *
     * <pre>{@code
     * @Checkpointed(initializeAddedFields = true)
     * class Shop {
     *     private final List<Order> orders = new ArrayList<>();
     *
     *     @AfterRecovery
     *     private void rebuildIndex() { ... }
     * }
     *
     * class Order {
     *     private Map<String, String> labels = new HashMap<>();      // added: empty in old orders
     * }
     * }</pre>
     *
     * <p>Recovery commits the new values, so later starts and other processes see the same ones. An initializer that has
     * a branch, or uses {@code this} or a parameter, cannot run.
     */
    boolean initializeAddedFields() default false;

    /** On a class: how {@link Journaled} calls are logged. */
    JournalMode journal() default JournalMode.AUTO;

    /** On a class that logs {@linkplain JournalMode#CALLS calls}: the action when a replayed call diverges. */
    OnDivergence onDivergence() default OnDivergence.REFUSE;

    /**
     * A value for {@link #interval()} that computes the interval as sqrt(2 · cost · MTBF), following Young (CACM 1974)
     * with Daly's correction (FGCS 2006).
     */
    long AUTO = -1;
}
