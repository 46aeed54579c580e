package dev.reknit.runtime.redundancy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.NoMajorityException;
import dev.reknit.ResultRejectedException;
import dev.reknit.Strategy;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Classification;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.PooledMethod;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.event.Event.FailedOver;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.runtime.input.Inputs;
import dev.reknit.runtime.redundancy.Rotation.Slot;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of one call of a pool: which member is next, and what an outcome means for the call and for the member.
 * A member is tried at most once. {@link PoolCall}, {@link ConcurrentCall} and {@link ReplicaPool} drive the call. Used
 * by one thread at a time, except where noted.
 *
 * <ol>
 *   <li>{@link #first} chooses a member, and {@link #invoke} calls it. A vote uses {@link #takeVoters} instead.
 *   <li>{@link #assess} classifies the outcome, and {@link #succeeded} or {@link #failed} records it.
 *   <li>If a failure permits no failover, {@link #deliver} ends the call. Otherwise {@link #next} chooses another
 *       member, and the steps repeat. If no member is left, {@link #giveUp} ends the call.
 * </ol>
 *
 * <p>A member that keeps failing is <i>ejected</i> for a while, and then gets one <i>trial</i> call. For that purpose,
 * the {@link GroupHealth} records an attempt in one of four ways:
 *
 * <ul>
 *   <li>{@link #credit}: a success, which clears the member's failures.
 *   <li>{@link #blame}: a failure, which counts towards ejection.
 *   <li>{@link #recordResponded}: a sign of life, which clears the consecutive failures but decides no trial.
 *   <li>{@link #recordUndecided}: no evidence. If the attempt was a trial, the next call takes it over.
 * </ul>
 *
 * <p>An <i>answer</i> is a regular response of a healthy member, such as HTTP 404. A <i>possible answer</i> is a
 * declared exception, such as {@code NoSuchCustomer}: its member is blamed if another member succeeds, and otherwise
 * credited.
 */
final class Failover {
    private static final int MAX_CAUSES = 10;

    private final boolean hasTenant = !Contexts.tenant().isEmpty();
    private final Group group;
    private final FieldPlan plan;
    private final FieldPlan.Target target;
    private final @Nullable Object[] arguments;
    private final Environment environment = Environment.current();
    private final Deadline deadline = Deadline.current();
    private final Failures failures = new Failures();
    /** The arguments, some of which must be rewound for another attempt; null if there are none. */
    private final @Nullable Inputs inputs;

    private final List<Choice> tried = new ArrayList<>(2);

    /** Exceptions that count against their members only if another member succeeds. */
    private Map<Choice, FailedAttempt> possibleAnswers = Map.of();

    /** The outcome that {@link #giveUp} delivers if the pool rethrows; set by {@link #classifyAndRecord}. */
    private @Nullable FailedAttempt outcomeToDeliver;

    /**
     * Whether the deadline was still ahead when the call began. If it had already passed, no member is blamed for
     * exceeding it.
     */
    private boolean hadTime = deadline.leftNanos() > 0;

    /** The position of this call in the round-robin order; set by {@link #first} or {@link #resume}. */
    private int turn;

    /** The state of the call on the slow path; null until {@link #continueIn}, which a quick success never reaches. */
    private volatile @Nullable Run run;

    /** Why {@link #next} could not try the remaining members, for the message of {@link #exhausted}; otherwise null. */
    private @Nullable String whyNoFailover;

    /** The value of the field or method that supplies the members; null until this call has read it. */
    private @Nullable Object sourceValue;

    /** The members as this call sees them; null until {@link #roster()} or {@link #resume} has read them. */
    private @Nullable Roster roster;

    /** The weight of each member of {@link #roster}; null if all are the same. */
    private double @Nullable [] weights;

    Failover(Group group, FieldPlan plan, FieldPlan.Target target, @Nullable Object[] arguments) {
        this.group = group;
        this.plan = plan;
        this.target = target;
        this.arguments = arguments;
        this.inputs = arguments.length == 0 ? null : new Inputs(target.method(), arguments);
        if (inputs != null && target.consumes()) {
            inputs.recordPositions();
        }
    }

    /**
     * Continues a <i>direct call</i>, which the proxy has made without this object, and returns the member that was
     * called.
     */
    Choice resume(Slot slot, int ownTurn, long stamp) {
        // Refresh the roster, because a direct call checks only its own member against the source.
        roster = Objects.requireNonNullElse(group.readRoster(), slot.roster());
        turn = ownTurn;
        // This object is created after the attempt, so the time left now does not show what was left at the start.
        hadTime = true;
        Choice first = new Choice(slot.roster(), slot.index(), /* held= */ slot.counted());
        first.began(stamp);
        tried.add(first);
        return first;
    }

    void continueIn(Run begun) {
        run = begun;
    }

    Environment environment() {
        return environment;
    }

    FieldPlan plan() {
        return plan;
    }

    FieldPlan.Target target() {
        return target;
    }

    @Nullable
    Object[] arguments() {
        return arguments;
    }

    @Nullable
    Object owner() {
        return group.owner();
    }

    /** Returns the object that keeps the stateful members of a vote in the same state. */
    Lockstep lockstep() {
        return group.lockstep();
    }

    private GroupHealth health() {
        return group.ensureHealth(plan);
    }

    private long now() {
        return environment.clock().nanoTime();
    }

    /**
     * Waits for the first list of members and their first probes. For an asynchronous caller, which must not block,
     * returns a future instead.
     */
    @Nullable
    CompletableFuture<?> awaitMembers() {
        if (!target.asynchronous()) {
            Prober.awaitReady(plan, roster());
            return null;
        }
        CompletableFuture<?> listed =
                sourceValue() instanceof Members<?> members ? members.firstRead(environment) : null;
        if (listed != null) {
            return listed.thenCompose(_ -> roster().ready);
        }
        boolean awaitsProbes = plan.probe() != null && !roster().ready.isDone();
        return awaitsProbes ? roster().ready.copy() : null;
    }

    @Nullable
    Object invoke(Choice choice) throws Throwable {
        choice.began(choice.record().beginCall(plan));
        Run begun = run;
        PooledMethod path = target.pooled();
        Invoker invoker =
                path != null && path.hasFaults() ? path.withFaults(choice.name(), target.invoker()) : target.invoker();
        // In a vote, every instance is meant to execute the call, so the attempts are not treated as competing.
        Object result = begun == null || plan.strategy() == Strategy.VOTE
                ? invoker.invoke(choice.instance(), arguments)
                : PooledMethod.attempt(begun, choice.instance(), () -> invoker.invoke(choice.instance(), arguments));
        plan.checkResult(target.method(), result);
        return result;
    }

    // ---- The members, as this call sees them

    /** Returns the members. They are read once, and change only by {@link #followDiscovery}. */
    Roster roster() {
        return roster != null ? roster : adopt(group.roster(plan, sourceValue()));
    }

    private Object sourceValue() {
        if (sourceValue == null) {
            sourceValue = plan.source().read(owner());
        }
        return sourceValue;
    }

    private Roster adopt(Roster members) {
        weights = plan.weights(owner(), members, environment.clock());
        roster = members;
        return members;
    }

    /**
     * Switches to the latest discovered roster, because members may have been replaced and closed during an attempt.
     */
    private void followDiscovery() {
        Roster latest = group.discovery() == null ? null : group.readRoster();
        if (latest != null && latest != roster) {
            adopt(latest);
        }
    }

    /** The weight of an instance. */
    double weight(int index) {
        return weights == null ? 1 : weights[index];
    }

    /** The weight of all instances of the group. */
    double totalWeight() {
        return weights == null ? roster().size() : Arrays.stream(weights).sum();
    }

    // ---- Choosing members

    /**
     * Acquires the member for the first attempt.
     *
     * @throws AllInstancesFailedException if there is none
     */
    Choice first() {
        plan.countCall();
        turn = group.turn(plan.strategy());
        // The rotation caches the healthy members, each in a slot, so that most first attempts need no lock.
        Rotation rotation = group.refreshRotation(plan, roster(), sourceValue());
        boolean needsSelector = weights != null || target.key() >= 0 || plan.strategy() == Strategy.FASTEST;
        Slot slot = needsSelector ? rotation.pick(selector()) : rotation.pick(turn);
        // The claim fails if the member is on trial and another call was first. Acquiring counts the member as busy and
        // keeps it open, and fails if it has been closed.
        if (slot != null && rotation.claimTrial(slot)) {
            Choice offered = markTried(slot.index());
            if (offered.acquire()) {
                return offered;
            }
        }
        // The rotation has no member that this call can use, so choose among all.
        Choice choice = choose();
        if (choice == null) {
            throw exhausted();
        }
        return choice;
    }

    /** Acquires the member for another attempt; returns null if there is none, or a limit forbids it. */
    @Nullable
    Choice next() {
        followDiscovery();
        if (!hasUntried()) {
            return null;
        }
        whyNoFailover = inputs == null ? null : inputs.rewind(/* startsOver= */ true);
        if (whyNoFailover == null) {
            whyNoFailover = plan.requestAttempt(tried.size());
        }
        return whyNoFailover == null ? choose() : null;
    }

    /** Acquires an untried member, and skips those that have been closed. Returns null if none is left. */
    private @Nullable Choice choose() {
        while (true) {
            followDiscovery();
            Roster all = roster();
            Selector selector = selector();
            int index = health().ejections()
                    .choose(all.instances(), excluded(), all.down(), selector::pick, selector.now());
            // If too few members were healthy, the choice has begun panic mode, in which ejected members are tried too.
            health().reportPanic(all);
            if (!plan.failsBack()) {
                // Update the rotation now to switch the primary, because the ejection of the old primary may be over by
                // the next call.
                var _ = group.refreshRotation(plan, all, sourceValue());
            }
            if (index < 0) {
                return null;
            }
            Choice choice = markTried(index);
            if (choice.acquire()) {
                return choice;
            }
        }
    }

    private boolean hasUntried() {
        for (boolean each : excluded()) {
            if (!each) {
                return true;
            }
        }
        return false;
    }

    /** Returns, by roster index, which members are drained or have been tried. */
    private boolean[] excluded() {
        Roster all = roster();
        boolean[] excluded = group.routing().drained(all);
        for (Choice each : tried) {
            int index = each.roster() == all ? each.index() : all.indexOf(each.instance());
            if (index >= 0) {
                excluded[index] = true;
            }
        }
        return excluded;
    }

    /**
     * Marks as tried, and returns, the untried members that are healthy enough to be called; if there are none, all
     * untried members. A second call therefore returns the ejected members.
     */
    List<Choice> takeVoters() {
        Roster all = roster();
        int[] fit = health().ejections().chooseAll(all.instances(), excluded(), all.down(), now());
        health().reportPanic(all);
        return Arrays.stream(fit).mapToObj(this::markTried).toList();
    }

    Choice choice(int index) {
        return new Choice(roster(), index, /* held= */ false);
    }

    private Choice markTried(int index) {
        Choice choice = choice(index);
        tried.add(choice);
        return choice;
    }

    private Selector selector() {
        Object key = target.key() < 0 ? null : arguments[target.key()];
        return new Selector(plan.strategy(), roster(), turn, key, weights, environment.random(), now());
    }

    void reportFailover(Choice choice) {
        if (environment.wants(FailedOver.class)) {
            environment.publish(new FailedOver(
                    plan.site(),
                    target.name(),
                    failures.last().instance(),
                    choice.name(),
                    failures.last().failure()));
        }
    }

    // ---- Recording outcomes

    /** Classifies an outcome; returns null for a good result. An exception of {@code accept} ends the call. */
    @Nullable
    FailedAttempt assess(Choice choice, @Nullable Object value, @Nullable Throwable thrown) throws Throwable {
        Verdict verdict = target.classification().verdict(owner(), value, thrown);
        if (thrown != null || !verdict.isAnswer()) {
            choice.count(plan, verdict.isAnswer());
        }
        if (thrown != null) {
            return new FailedAttempt(Fault.THREW, thrown, verdict, null);
        }
        if (!verdict.isAnswer()) {
            return FailedAttempt.ofResult(
                    plan.site() + ": " + target.name() + " of " + choice.name(),
                    value,
                    verdict,
                    target.classification());
        }
        ResultRejectedException wrong = wrong(choice, value);
        choice.count(plan, /* hasSucceeded= */ wrong == null);
        return wrong == null ? null : new FailedAttempt(Fault.WRONG, wrong, Verdict.TRANSIENT, null);
    }

    /** Returns why {@code accept} rejects a result; null if it does not. */
    @Nullable
    ResultRejectedException wrong(Choice choice, @Nullable Object result) throws Throwable {
        return target.tested() ? plan.rejectionOf(owner(), result, target, choice.name()) : null;
    }

    void succeeded(Choice choice) {
        possibleAnswers.forEach((other, attempt) -> blame(other, attempt.fault(), attempt.failure()));
        credit(choice);
    }

    /**
     * Records a failed attempt.
     *
     * @param callerWaits whether this is the caller's thread
     * @return whether the call may go to another member; if not, {@link #deliver} ends it
     */
    boolean failed(Choice choice, FailedAttempt attempt, boolean callerWaits) {
        Classification classification = target.classification();
        Throwable failure = attempt.failure();
        if (FailoverRule.isInterruption(failure, callerWaits) || isOverdue()) {
            // The caller has stopped waiting.
            abandoned(choice);
            return false;
        }
        if (classification.isNeutral(owner(), /* result= */ null, failure)) {
            // The failure arose in this process, and says nothing about the member.
            recordUndecided(choice);
            return false;
        }
        if (plan.rule().goesStraightToCaller(classification, attempt)) {
            recordExceptionForCaller(choice, attempt);
            return false;
        }
        classifyAndRecord(choice, attempt);
        // If skipOn lists the exception of the pool's own timeout, the member is blamed, but no other one is tried.
        boolean isTimeoutInSkipOn = attempt.fault() == Fault.HUNG
                && classification.excludes(plan.rule().matcher(), failure);
        return !isTimeoutInSkipOn && permits(attempt.verdict().repeat(), choice, failure);
    }

    /** Records what an exception that causes no failover shows about the health of the member. */
    private void recordExceptionForCaller(Choice choice, FailedAttempt attempt) {
        Throwable failure = attempt.failure();
        boolean isInSkipOn = target.classification().excludes(plan.rule().matcher(), failure);
        // An exception in skipOn also counts as an answer, unless the transport may have thrown it.
        if (attempt.verdict().isAnswer() || (isInSkipOn && !FailoverRule.mayBeFromTransport(failure))) {
            credit(choice);
        } else if (FailoverRule.showsNoResponse(failure)) {
            recordUndecided(choice);
        } else {
            recordResponded(choice);
        }
    }

    /** Records a failure that does not end the call, as a member's fault, a possible answer, or neither. */
    void classifyAndRecord(Choice choice, FailedAttempt attempt) {
        // If a classifier recognizes the exception, its verdict leaves no doubt.
        boolean mayBeAnswer = plan.rule().mayBeAnswer(target.method(), attempt.failure())
                && !target.classification().recognizes(owner(), attempt.failure());
        // An exception that may be a regular answer is not replaced by the failure of a later member.
        if (mayBeAnswer || possibleAnswers.isEmpty()) {
            outcomeToDeliver = attempt;
        }
        if (mayBeAnswer) {
            failures.add(choice.name(), attempt.failure());
            possibleAnswers = new LinkedHashMap<>(possibleAnswers);
            possibleAnswers.put(choice, attempt);
        } else if (attempt.verdict().failure()) {
            recordFault(choice, attempt.fault(), attempt.failure());
        } else {
            // The verdict calls for another attempt, but does not count the outcome against the member.
            failures.add(choice.name(), attempt.failure());
            credit(choice);
        }
    }

    /** Adds a failure to those that the call reports, and blames the member. */
    void recordFault(Choice choice, Fault fault, Throwable failure) {
        if (inputs != null && fault == Fault.HUNG) {
            inputs.leave();
        }
        failures.add(choice.name(), failure);
        blame(choice, fault, failure);
    }

    /** Records a vote against the majority. */
    void dissented(Ballot.Vote vote, Ballot.Vote majority) {
        Choice choice = vote.choice();
        if (environment.wants(InstanceEvent.Dissented.class)) {
            environment.publish(new InstanceEvent.Dissented(
                    plan.site(), target.name(), choice.name(), vote.text(), majority.text()));
        }
        Throwable failure = vote.failure() != null
                ? vote.failure()
                : new ResultRejectedException(
                        plan.site() + ": the result of " + target.name() + " of " + choice.name()
                                + " is not that of the majority",
                        vote.value());
        blame(choice, Fault.DISSENTED, failure);
    }

    /** Returns whether a call that has no outcome yet may be sent to another member too. */
    boolean permits(Repeat condition, Choice choice) {
        return permits(condition, choice, null);
    }

    private boolean permits(Repeat condition, Choice choice, @Nullable Throwable failure) {
        Run begun = run;
        return begun == null
                ? target.classification().permits(condition, target.method(), arguments)
                : PooledMethod.permits(begun, condition, choice.instance(), choice.name(), failure);
    }

    /** Records that the caller no longer waits for an attempt. Thread-safe. */
    void abandoned(Choice choice) {
        if (!blameIfOverdue(choice)) {
            choice.countAbandoned(plan);
            recordUndecided(choice);
        }
    }

    /**
     * Counts a failure against the member if it has used up the caller's deadline, and returns whether it has.
     * Thread-safe.
     */
    boolean blameIfOverdue(Choice choice) {
        boolean overdue = isOverdue();
        if (overdue && choice.markJudged()) {
            choice.count(plan, /* hasSucceeded= */ false);
            Prober.within(environment, () -> health().overdue(choice.roster(), choice.record()));
            requestEarlyRefresh();
        }
        return overdue;
    }

    /** Returns whether the caller's deadline has passed during this call. */
    private boolean isOverdue() {
        return hadTime && deadline.leftNanos() == 0;
    }

    /**
     * Watches the caller's deadline for an asynchronous attempt. This is necessary because the caller's timeout cancels
     * only the last stage of a chain.
     */
    Cancellable watchDeadline(Choice choice) {
        return deadline == Deadline.NONE || !hadTime
                ? () -> {}
                : environment.scheduler().schedule(deadline.leftNanos(), () -> blameIfOverdue(choice));
    }

    /** Records a success, unless the attempt has already been credited or blamed. */
    private void credit(Choice choice) {
        if (choice.markJudged()) {
            health().succeeded(choice.roster(), choice.record());
        }
    }

    private void blame(Choice choice, Fault fault, Throwable failure) {
        if (hasTenant && isThrottled(failure)) {
            credit(choice); // The member has answered, and the quota may be that of one tenant.
        } else if (choice.markJudged()) {
            // The share that may be ejected refers to the call's roster, which may be newer than the choice.
            health().failed(roster(), choice.record(), fault, failure, delayAskedBy(failure));
            requestEarlyRefresh();
        }
    }

    private static boolean isThrottled(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .map(each -> each instanceof ResultRejectedException rejected ? rejected.result() : each)
                .anyMatch(each -> each != null && HttpFailures.isThrottled(each));
    }

    private void recordResponded(Choice choice) {
        health().ejections().responded(choice.instance(), now());
    }

    private void recordUndecided(Choice choice) {
        health().ejections().undecided(choice.instance(), now());
    }

    /** Lets a discovery source read its members again soon, since the failed member may have been replaced. */
    private void requestEarlyRefresh() {
        Members<?> discovery = group.discovery();
        if (discovery != null) {
            discovery.memberFailed(environment);
        }
    }

    // ---- Ending the call

    /** Ends the call with the outcome of one attempt. */
    Object deliver(FailedAttempt attempt) throws Throwable {
        possibleAnswers.keySet().forEach(this::credit);
        return attempt.deliver(failures);
    }

    /** Ends the call because no member is left. */
    Object giveUp() throws Throwable {
        AllInstancesFailedException all = exhausted();
        if (outcomeToDeliver == null || !plan.rethrows()) {
            throw all;
        }
        return outcomeToDeliver.deliver(failures);
    }

    /** Creates the exception for a call without a member left. Unless one may have answered, the pool has failed. */
    AllInstancesFailedException exhausted() {
        possibleAnswers.keySet().forEach(this::credit);
        if (possibleAnswers.isEmpty()) {
            health().failedAsAWhole(roster());
        }
        if (failures.isEmpty()) {
            String why = roster().size() == 0
                    ? " returned no instance; it must return at least one"
                    : " returned only drained or closed instances; resume or add one";
            return new AllInstancesFailedException(plan.source() + why, List.of());
        }
        String why = whyNoFailover == null
                ? " failed on every instance"
                : " failed, and no other instance can be tried, since " + whyNoFailover;
        Duration shortest = failures.all().stream()
                .map(each -> delayAskedBy(each.failure()))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        return failures.allFailed(plan.site() + ": " + target.name() + why, shortest);
    }

    /** Returns the delay that a member has asked for, as by {@code Retry-After}; zero for none. */
    private Duration delayAskedBy(Throwable failure) {
        return target.classification()
                .verdict(owner(), /* result= */ null, failure)
                .delay();
    }

    /** Creates the exception for answers without a majority. */
    NoMajorityException noMajority(Ballot votes) {
        health().failedAsAWhole(roster());
        return votes.noMajority(plan.site() + ": the answers to " + target.name() + " have no majority", failures);
    }

    /** Creates the exception for a call that too few up-to-date instances can vote on. */
    NoMajorityException tooFew(int ready) {
        health().failedAsAWhole(roster());
        return new Ballot(plan.agreement(), owner(), totalWeight())
                .noMajority(
                        plan.site() + ": " + target.name() + " was not called, since only " + ready + " of "
                                + roster().size() + " instances have the state",
                        failures);
    }
}
