package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.GivenKeys;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.backup.LostObjects;
import dev.reknit.runtime.durable.format.PackSalvage;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a store: its checksums, the consistency of its files, and whether its objects can be
 * recovered.
 *
 * @param missing the checkpoints and packs that the journal refers to but that do not exist
 * @param lost the objects that cannot be recovered
 * @param gaps a sentence with the remedy for each object that is not lost, but whose commits build on a missing
 *     checkpoint
 * @param unreadable a sentence for each object whose intact records make up no state; see {@link #withStates}
 * @param forks a sentence for each object that two writers have changed; see {@link #withStates}
 * @param tooLarge the names of the states that were not read, because they did not fit in the heap
 * @param unknown why {@code missing}, {@code lost} and {@code gaps} could not be determined; null if they were
 *     determined
 */
public record Findings(
        StoreVerification verification,
        List<Flaw> missing,
        List<Identity> lost,
        List<String> gaps,
        List<String> unreadable,
        List<String> forks,
        List<String> tooLarge,
        @Nullable String unknown) {
    private Findings(
            StoreVerification verification,
            List<Flaw> missing,
            List<Identity> lost,
            List<String> gaps,
            @Nullable String unknown) {
        this(verification, missing, lost, gaps, List.of(), List.of(), List.of(), unknown);
    }

    public static Findings of(Folder folder, @Nullable KeyProvider keys) {
        StoreVerification verification = StoreVerification.of(folder, keys);
        try (StoreView store =
                StoreView.of(ForwardingFolder.borrow(folder), keys == null ? new GivenKeys(null) : keys)) {
            LostObjects.Findings found = LostObjects.findings(store);
            StoreIndex damaged = verification.isDamaged() || !found.missing().isEmpty()
                    ? StoreInventory.of(store).index()
                    : null;
            if (damaged != null && PackSalvage.isNeeded(damaged, verification.snapshots())) {
                // Gaps can be detected only after the packs are repaired.
                return new Findings(
                        verification.withPackedStart(),
                        unknownTo(verification, found.missing()),
                        found.lost(),
                        List.of(),
                        null);
            }
            return new Findings(
                    verification,
                    unknownTo(verification, found.missing()),
                    found.lost(),
                    gaps(store, found.lost()),
                    null);
        } catch (CannotException | StoreException unreadable) {
            return new Findings(verification, List.of(), List.of(), List.of(), unreadable.getMessage());
        } catch (RuntimeException nonsense) {
            if (verification.isDamaged()) {
                return new Findings(
                        verification, List.of(), List.of(), List.of(), "the remaining files are inconsistent");
            }
            throw nonsense;
        }
    }

    /**
     * Also reads each state that {@code export} would, unless damage is known already. A state that does not fit in the
     * heap leaves the verdict on the bytes unchanged.
     */
    public Findings withStates(Folder folder, @Nullable KeyProvider keys) {
        if (exitCode() != 0) {
            return this;
        }
        StateCheck check = new StateCheck();
        String failure = null;
        try (StoreView store =
                StoreView.of(ForwardingFolder.borrow(folder), keys == null ? new GivenKeys(null) : keys)) {
            check.run(store);
        } catch (CannotException | StoreException e) {
            failure = e.getMessage();
        }
        return new Findings(
                verification, missing, lost, gaps, check.unreadable(), check.forks(), check.tooLarge(), failure);
    }

    private static List<String> gaps(StoreView store, List<Identity> lost) {
        Map<Identity, Long> gaps = ObjectState.reader(store, PointInTime.NEWEST).gaps();
        lost.forEach(gaps::remove);
        return gaps.entrySet().stream()
                .map(each -> Texts.object(each.getKey()) + ": the commit at position " + each.getValue()
                        + " builds on a missing checkpoint. Restore that, or lose the changes since with"
                        + " reknit.store.<name>.skipEntries = " + each.getValue())
                .toList();
    }

    /** Leaves out checkpoints that exist but are unreadable, since the verification has already reported them. */
    private static List<Flaw> unknownTo(StoreVerification verification, List<Flaw> missing) {
        Set<String> known = verification.flaws().stream().map(Flaw::file).collect(Collectors.toSet());
        return missing.stream().filter(each -> !known.contains(each.file())).toList();
    }

    public boolean isDamaged() {
        return verification.isDamaged()
                || !missing.isEmpty()
                || !lost.isEmpty()
                || !gaps.isEmpty()
                || !unreadable.isEmpty()
                || !forks.isEmpty();
    }

    /** Returns 0 only if every check was made and found nothing. */
    public int exitCode() {
        return isDamaged() ? ExitCode.FOUND : unknown != null ? ExitCode.CANNOT : 0;
    }

    /** Returns one sentence for each damaged file, missing file and lost object. */
    public List<String> damage() {
        List<String> damage = new ArrayList<>();
        verification.flaws().stream()
                .filter(each -> each.kind() == Flaw.Kind.DAMAGED)
                .map(Findings::text)
                .forEach(damage::add);
        missing.stream().map(Findings::text).forEach(damage::add);
        lost.forEach(each -> damage.add(Texts.object(each) + " cannot be recovered"));
        damage.addAll(gaps);
        damage.addAll(unreadable);
        damage.addAll(forks);
        return damage;
    }

    private static String text(Flaw flaw) {
        return flaw.file() + ", byte " + flaw.offset() + ": " + flaw.text();
    }
}
