package dev.reknit.runtime.redundancy;

import dev.reknit.NoMajorityException;
import dev.reknit.NoMajorityException.Answer;
import dev.reknit.runtime.event.Fields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the answers of several instances to one call, and determines which answer has a majority. A majority is more
 * than half of the votes of all instances in the group, including instances that were not called. Ejecting instances
 * therefore never lowers the number of votes required. Used by one thread at a time.
 *
 * <p>Each answer is supported by all answers that agree with it. This matters when agreement is not transitive, as with
 * a tolerance: if the answers are 1.0, 1.1 and 1.2 and the tolerance is 0.1, then 1.1 gets all votes.
 */
final class Ballot {
    private final Agreement agreement;
    private final @Nullable Object owner;

    /** Half of all votes. A majority must exceed this number. */
    private final double needed;

    private final List<Vote> votes = new ArrayList<>();

    /** The answer of one instance: a result, or an exception that counts as an answer. */
    static final class Vote {
        private final Choice choice;
        private final double weight;
        private final @Nullable Object value;
        private final @Nullable Throwable failure;

        /** The total weight of this vote and of those that agree with it. */
        private double support;

        Vote(Choice choice, double weight, @Nullable Object value, @Nullable Throwable failure) {
            this.choice = choice;
            this.weight = weight;
            this.value = value;
            this.failure = failure;
            this.support = weight;
        }

        Choice choice() {
            return choice;
        }

        @Nullable
        Object value() {
            return value;
        }

        @Nullable
        Throwable failure() {
            return failure;
        }

        /** Returns the answer as a single line of text, truncated if it is long. */
        String text() {
            if (failure != null) {
                return Fields.describe(failure);
            }
            try {
                String within = Arrays.deepToString(new Object[] {value});
                return MemberId.abbreviate(within.substring(1, within.length() - 1));
            } catch (Throwable broken) {
                return Objects.requireNonNull(value).getClass().getName();
            }
        }
    }

    /**
     * Creates a ballot.
     *
     * @param owner the object whose class compares answers; null for a static field
     * @param total the votes of all instances
     */
    Ballot(Agreement agreement, @Nullable Object owner, double total) {
        this.agreement = agreement;
        this.owner = owner;
        this.needed = total / 2;
    }

    /** Adds an answer. An exception of the application's comparison is propagated. */
    void add(Vote vote) throws Throwable {
        for (Vote each : votes) {
            if (agree(each, vote)) {
                each.support += vote.weight;
                vote.support += each.weight;
            }
        }
        votes.add(vote);
    }

    boolean agree(Vote one, Vote other) throws Throwable {
        if (one.failure != null && other.failure != null) {
            return agreement.holds(one.failure, other.failure);
        }
        return one.failure == null && other.failure == null && agreement.holds(owner, one.value, other.value);
    }

    /** The first answer that has a majority; null if none has. */
    @Nullable
    Vote majority() {
        for (Vote each : votes) {
            if (each.support > needed) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether any answer can still reach a majority with the outstanding votes. */
    boolean isOpen(double toCome) {
        double highestSupport = 0;
        for (Vote each : votes) {
            highestSupport = Math.max(highestSupport, each.support);
        }
        return highestSupport + toCome > needed;
    }

    boolean isEmpty() {
        return votes.isEmpty();
    }

    List<Vote> votes() {
        return votes;
    }

    /** Creates the exception for a call whose answers have no majority. */
    NoMajorityException noMajority(String what, Failures failures) {
        List<Answer> answers = new ArrayList<>();
        votes.forEach(each -> answers.add(new Answer(each.choice.name(), each.value, each.failure)));
        failures.all().forEach(each -> answers.add(new Answer(each.instance(), null, each.failure())));
        List<String> texts = votes.stream().map(Vote::text).distinct().toList();
        String listed = Stream.concat(
                        votes.stream().map(each -> each.choice.name() + ": " + withoutValue(each, texts)),
                        failures.all().stream()
                                .map(each -> each.instance() + " failed: " + Fields.describe(each.failure())))
                .limit(Failures.MAX_LISTED)
                .collect(Collectors.joining("; "));
        boolean lookAlike = votes.size() > 1 && failures.isEmpty() && texts.size() == 1;
        return new NoMajorityException(
                what + ": " + listed
                        + (lookAlike
                                ? "; if these are equivalent, implement equals, or name a method in"
                                        + " Redundant.agree"
                                : ""),
                answers);
    }

    /** Describes a vote for a message. A result may be a secret, so it is shown by its number among the answers. */
    private static String withoutValue(Vote vote, List<String> texts) {
        return vote.failure != null ? vote.text() : "answer " + (texts.indexOf(vote.text()) + 1);
    }
}
