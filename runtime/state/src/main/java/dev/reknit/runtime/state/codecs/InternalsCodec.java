package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies the unwoven objects that the fields of a library object refer to. The store saves them together as one record,
 * so the library object counts as changed if any of them has changed, even if its own fields have not. The objects
 * of a woven library count as unwoven, since no store knows them.
 */
public final class InternalsCodec extends Codec<Object, List<SavedContents<?, ?>>> {
    public static final InternalsCodec INSTANCE = new InternalsCodec();

    private InternalsCodec() {}

    @Override
    public List<SavedContents<?, ?>> read(Object object) {
        ObjectWalk walk = ObjectWalk.from(object, InternalsCodec::isInternal);
        References following = References.to(walk);
        List<SavedContents<?, ?>> internals = new ArrayList<>();
        for (Object next = walk.next(); next != null; next = walk.next()) {
            PartLayout layout = PartLayout.of(next);
            for (Codec<?, ?> each : layout.codecs()) {
                // Nested library objects have this codec too. It is skipped, since this walk covers their internals.
                SavedContents<?, ?> contents =
                        each == this ? null : SavedContents.read(each, next, /* isPart= */ false);
                if (contents != null) {
                    contents.references(following);
                    // A container, such as a view, needs no copy; only its elements do.
                    if (layout.role() != PartLayout.Role.CONTAINER || CopyRules.isOfWovenLibrary(next)) {
                        internals.add(contents);
                    }
                }
            }
        }
        return internals;
    }

    /** Returns whether all copied objects are unchanged. */
    @Override
    boolean holds(Object object, List<SavedContents<?, ?>> saved, boolean wasRestored) {
        return !SavedContents.differs(saved);
    }

    @Override
    void write(Object object, List<SavedContents<?, ?>> saved) {
        saved.stream().filter(each -> !each.isUnchanged()).forEach(SavedContents::write);
    }

    private static boolean isInternal(Object object) {
        if (SourceProbe.IN_NATIVE_IMAGE) {
            ImageTypes.checkPart(object);
        }
        return (!(object instanceof Marked) || CopyRules.isOfWovenLibrary(object))
                && !PartLayout.of(object).codecs().isEmpty();
    }
}
