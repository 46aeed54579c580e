package dev.reknit.weaver.track;

import dev.reknit.weaver.model.FieldModel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A class whose instances can be written to a store, and loaded from it.
 *
 * @param name the internal name
 * @param chained whether its superclass is saveable too; if not, the superclass is stateless and has a no-argument
 *     constructor
 * @param hasRecoveryConstructor whether a generated constructor creates instances from stored data; if not, the class's
 *     own constructors create them, and the stored values are then written to their fields
 * @param fields the state fields that the class declares, in stored order
 * @param allowlist for a durable class, the names of the classes that its state may contain, separated by commas;
 *     otherwise null
 * @param reflects whether it is a durable class whose methods can reach a write by reflection
 * @param library whether it comes from outside the application, and is woven only because saving requires that
 */
public record SavedClass(
        String name,
        boolean chained,
        boolean hasRecoveryConstructor,
        List<FieldModel> fields,
        @Nullable String allowlist,
        boolean reflects,
        boolean library) {}
