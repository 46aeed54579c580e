package dev.reknit.runtime.durable.check;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.DataLoss;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.LoggedCheckpoints;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.read.ReadDifferences;
import dev.reknit.runtime.encoding.read.ReadRehearsal;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.ReplayException;
import dev.reknit.runtime.journal.commands.EntryInvoker;
import dev.reknit.runtime.journal.commands.Identities;
import dev.reknit.runtime.journal.commands.Replay;
import dev.reknit.runtime.journal.records.Declaration.DeclaredMethod;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes the steps of recovery for one object, but runs neither its constructor nor its pending calls. Not thread-safe.
 *
 * <p><i>Pending</i> calls are the commands after the last saved state, which recovery would replay. A {@link
 * ReadRehearsal} decodes values as recovery does, and reports how they differ from the current classes.
 */
final class ObjectCheck {
    private final DurableClass type;
    private final StateTypes types;
    private final DataLoss loss;
    private final Set<Difference> found = new LinkedHashSet<>();

    /** Decodes the saved state; replaced whenever a whole state is read. */
    private ReadRehearsal stateRehearsal;

    // ---- For the pending calls; set by the declarations that precede them in the journal

    private @Nullable ReadRehearsal argumentRehearsal;
    private @Nullable CallDecoding decoding;
    private List<DeclaredMethod> methods = List.of();
    private List<EntryInvoker> invokers = List.of();

    ObjectCheck(DurableClass type) {
        this.type = type;
        this.loss = new DataLoss(type, Environment.current());
        // A reference to another durable object resolves to a blank instance: one whose constructor has not run.
        this.types = type.types().with(Claimants::blank);
        this.stateRehearsal = new ReadRehearsal(types, found::add);
    }

    /**
     * Reads the state into a blank instance, matches the pending calls, and returns the differences.
     *
     * @throws StoreException if data of the object is missing
     * @throws BuildException if a class cannot be loaded
     */
    Set<Difference> run(Object blank, ObjectSource source, Store store) {
        try {
            long position = load(blank, source, store);
            LoggedObject logged = source.logged();
            if (logged != null && logged.last() > position) {
                source.read(position, JournalRecord.reader(record -> readPending(record, logged)));
            }
        } catch (StateReadException rejected) {
            requireLoadable(stateRehearsal);
            reject(rejected);
        }
        reportClasses(stateRehearsal);
        return found;
    }

    /** Reads the checkpoint and the later redo records, and returns the position of the resulting state. */
    private long load(Object blank, ObjectSource source, Store store) {
        RecoveryRule.Base base = source.base();
        source.read(base, this::decode);
        // A whole state in the journal replaces all that was read before it, so the callback starts a new rehearsal.
        LoggedCheckpoints newer = new LoggedCheckpoints(
                source.logged(), base, () -> stateRehearsal = new ReadRehearsal(types, found::add), this::decode);
        newer.read(source, store);
        if (!source.isRecoverableFrom(base) || newer.gap() != 0) {
            throw new StoreException(
                    "The store in " + store + " is damaged: a checkpoint of " + type.identityIfAny(blank)
                            + " is missing. See: reknit verify",
                    null);
        }
        if (base.hasState() || newer.isAny()) {
            stateRehearsal.fill(blank, newer.isAny() ? newer.root() : base.root());
        }
        return newer.position();
    }

    /**
     * Reports the differences of the classes that were read. A loss is only unread if the store's settings accept it.
     */
    private void reportClasses(ReadRehearsal read) {
        read.reportClasses();
        if (!read.loader().collapsed.isEmpty() && loss.isAccepted(type.name())) {
            report(Effect.UNREAD, ReadDifferences.describeCollapsed(read.loader().collapsed));
        }
        for (Difference rejection : loss.rejections(read.loader())) {
            found.removeIf(
                    each -> each.effect() == Effect.UNREAD && each.subject().equals(rejection.subject()));
            found.add(rejection);
        }
    }

    private void decode(int kind, byte[] record) {
        if (kind == EncodedRecords.CLUSTER_CALL) {
            report(Effect.UNCHECKED, "The calls that a cluster has logged after the state were not examined.");
        } else {
            stateRehearsal.loader().record(kind, record);
        }
    }

    /** Notes the methods that a declaration lists, or checks a pending call against the current class. */
    private void readPending(JournalRecord record, LoggedObject logged) {
        if (record instanceof JournalRecord.Declared declared && declared.object() == logged.number()) {
            noteDeclaration(declared);
        } else if (record instanceof JournalRecord.Call call
                && call.object() == logged.number()
                && !logged.isAborted(call.position())) {
            checkCall(call);
        }
    }

    private void noteDeclaration(JournalRecord.Declared declared) {
        methods = declared.declaration().methods();
        invokers = methods.stream()
                .map(each -> EntryInvoker.of(each, type.methods()))
                .toList();
        if (decoding == null || declared.declaration().isAnew()) {
            argumentRehearsal = new ReadRehearsal(types, found::add);
            decoding = new CallDecoding(argumentRehearsal.loader());
        }
        decoding.classes(declared.classes());
    }

    private void checkCall(JournalRecord.Call call) {
        if (decoding == null || argumentRehearsal == null || call.method() >= invokers.size()) {
            throw new StateReadException("The journal has no declaration of the method at position " + call.position()
                    + ". Restore the damaged or missing files from a copy.");
        }
        EntryInvoker invoker = invokers.get(call.method());
        String subject = type.name() + '.' + methods.get(call.method()).name();
        ByteBuffer data = call.arguments();
        try {
            // Arguments that are parts of the state are stored as their numbers, except in the format of older stores.
            Map<Integer, Long> partNumbers = call.hasReturned() ? Identities.read(data) : Map.of();
            Map<Integer, Object> parts = Identities.find(partNumbers, stateRehearsal::find, call.position(), invoker);
            var _ = Replay.method(call.position(), invoker); // Throws if the method no longer exists.
            byte[] bytes = JournalRecord.bytes(data);
            // The arguments are decoded and converted only to see whether that fails.
            invoker.generic()
                    .convert(
                            decoding.arguments(bytes, 0, bytes.length, invoker.stored(), invoker.today(), parts),
                            parts.values());
            reportClasses(argumentRehearsal);
            found.add(
                    new Difference(Effect.UNCHECKED, subject, "Pending calls fit the method, but were not replayed."));
        } catch (ReplayException | StateReadException impossible) {
            requireLoadable(argumentRehearsal);
            String reason = impossible instanceof ReplayException replay
                    ? replay.reason() + '.'
                    : "its arguments cannot be read: " + impossible.getMessage();
            found.add(new Difference(
                    Effect.UNREPLAYABLE,
                    subject,
                    "A pending call of " + invoker.entry() + " is rejected: " + reason
                            + " Or shut the former version down cleanly."));
        }
    }

    /** Recovery treats a class that fails to load like a removed one, but here the class path is the likely cause. */
    private void requireLoadable(ReadRehearsal read) {
        for (StoredClass each : read.loader().stored().classes()) {
            try {
                var _ = Class.forName(each.descriptor.name(), false, type.type().getClassLoader())
                        .getDeclaredFields();
            } catch (ClassNotFoundException removed) {
                continue;
            } catch (LinkageError failure) {
                throw BuildException.notLoaded(each.descriptor.name(), failure);
            }
        }
    }

    private void reject(StateReadException failure) {
        report(
                Effect.REJECTED,
                failure.getMessage()
                        + (failure.getCause() instanceof NullPointerException
                                ? " If that code reads a field that only the constructor of a durable class sets, or another durable object, it fails only in this check. SavedStore.assertRecovers runs the constructors."
                                : ""));
    }

    private void report(Effect effect, String text) {
        found.add(new Difference(effect, type.name(), text));
    }
}
