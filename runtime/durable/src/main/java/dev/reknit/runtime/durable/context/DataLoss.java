package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.ObjectLoader;
import dev.reknit.runtime.encoding.read.ReadDifferences;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.store.Stores;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the reads that would leave stored data of a durable class behind, unless the store's property {@code
 * acceptLoss} names that data. Not thread-safe.
 */
public final class DataLoss {
    private final DurableClass type;
    private final Environment environment;

    /** The value of the property; read only once there is a loss. */
    private @Nullable Set<String> accepted;

    public DataLoss(DurableClass type, Environment environment) {
        this.type = type;
        this.environment = environment;
    }

    /**
     * Checks what a loader has read so far.
     *
     * @param failure the exception that has ended the read, which a lost value may have caused; null if there is none
     * @throws StateReadException if a loss is not accepted
     */
    public void check(ObjectLoader loader, @Nullable Throwable failure) {
        reject(rejections(loader), failure);
    }

    /**
     * Calls the {@link dev.reknit.AfterRecovery} methods of a durable object, and checks that no added field of its
     * state then lacks the value of its initializer.
     *
     * @param loader has filled the object; null if only calls were stored
     * @throws StateReadException if a method throws, or if a field is unset and that is not accepted
     */
    public void settle(Object self, @Nullable ObjectLoader loader) {
        try {
            AfterRecoveryStep.recovered(self);
        } catch (StateReadException failure) {
            reject(unsetFields(loader), failure); // An unset field may be the cause.
            throw failure;
        }
        reject(unsetFields(loader), /* failure= */ null);
    }

    private List<Difference> unsetFields(@Nullable ObjectLoader loader) {
        return loader == null ? List.of() : unaccepted(ReadDifferences.unsetFields(loader));
    }

    private static void reject(List<Difference> rejected, @Nullable Throwable failure) {
        if (!rejected.isEmpty()) {
            String other = failure instanceof StateReadException ? failure.getMessage() + ' ' : "";
            throw new StateReadException(
                    rejected.stream().map(Difference::text).collect(Collectors.joining("; ", other, "")), failure);
        }
    }

    /** Returns the losses that are not accepted, each with its remedies. */
    public List<Difference> rejections(ObjectLoader loader) {
        return unaccepted(ReadDifferences.losses(loader, type.name()));
    }

    private List<Difference> unaccepted(List<Difference> losses) {
        return losses.isEmpty()
                ? losses
                : losses.stream()
                        .filter(each -> !isAccepted(each.subject()))
                        .map(each -> new Difference(
                                Effect.REJECTED, each.subject(), each.text() + ' ' + howToAccept(each.subject())))
                        .toList();
    }

    /** Returns whether the user accepts the loss of a field, or of data of a class, given by its stored name. */
    public boolean isAccepted(String subject) {
        if (accepted == null) {
            accepted = Stores.of(environment)
                    .acceptedLosses(type.store(), type.type().getClassLoader());
        }
        return accepted.contains(subject);
    }

    /** Returns the sentence that tells the user how to accept a loss. */
    public String howToAccept(String subject) {
        return "To continue without that data, set reknit.store." + type.store() + ".acceptLoss = " + subject;
    }
}
