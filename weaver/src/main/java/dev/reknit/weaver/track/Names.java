package dev.reknit.weaver.track;

import dev.reknit.FormerNames;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.commands.InputHooks;
import dev.reknit.runtime.state.ArrayLog;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.FieldWriters;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LibraryLog;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.OpenFieldLog;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.state.StateReach;
import dev.reknit.runtime.state.StateRoots;
import dev.reknit.runtime.state.TouchLog;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.TransientLog;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import dev.reknit.runtime.state.collections.IterationOrder;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import net.bytebuddy.jar.asm.Type;

/** The names that tracking code uses: the members added to a class, and the runtime classes that it calls. */
final class Names {
    static final String LOG = Type.getInternalName(UndoLog.class);
    static final String LOG_DESCRIPTOR = Type.getDescriptor(UndoLog.class);
    static final String ARRAYS = Type.getInternalName(ArrayLog.class);
    static final String READ_LOG = Type.getInternalName(ReadLog.class);
    static final String OPEN_FIELDS = Type.getInternalName(OpenFieldLog.class);
    static final String TOUCH_LOG = Type.getInternalName(TouchLog.class);
    static final String STATE_REACH = Type.getInternalName(StateReach.class);
    static final String ROOTS = Type.getInternalName(StateRoots.class);
    static final String TRANSIENT_LOG = Type.getInternalName(TransientLog.class);
    static final String BIRTHS = Type.getInternalName(NewObjects.class);
    static final String LIBRARY_LOG = Type.getInternalName(LibraryLog.class);
    static final String USE_LOG = Type.getInternalName(UseLog.class);
    static final String FIELD_WRITERS = Type.getInternalName(FieldWriters.class);
    static final String TRACKED = Type.getInternalName(Tracked.class);
    static final String TRACKED_DESCRIPTOR = Type.getDescriptor(Tracked.class);
    /**
     * The subinterface that woven classes implement. Its name makes Spring ignore it when it chooses a kind of proxy;
     * the same holds for the other {@code FACE} constants.
     */
    static final String TRACKED_FACE =
            Type.getInternalName(dev.reknit.runtime.state.tracked.bytebuddy.MockAccess.class);

    static final String MARKED = Type.getInternalName(Marked.class);
    static final String MARKED_DESCRIPTOR = Type.getDescriptor(Marked.class);
    static final String MARKED_FACE = Type.getInternalName(dev.reknit.runtime.state.marked.bytebuddy.MockAccess.class);
    static final String KEEPER = Type.getInternalName(ChangeTracker.class);
    static final String INSTANCE_LOCK_DESCRIPTOR = Type.getDescriptor(InstanceLock.class);
    static final String OBJECT = "java/lang/Object";

    /** The field that tells in which scope the object's fields were last logged. */
    static final String STAMP = Marks.PREFIX + "stamp";

    /** The getter of that field, which holds the creation of a new object. */
    static final String BIRTH = Marks.PREFIX + "birth";

    // The fields that FieldWriters describes.
    static final String OWN = Marks.PREFIX + "own";
    static final String PLAIN = Marks.PREFIX + "plain";
    static final String PLAIN_WRITER = Marks.PREFIX + "writer";

    /** The method that records the writer of a transient field, and the prefix of the fields that hold the writers. */
    static final String ASSIGNED = Marks.PREFIX + "assigned";

    /** The field and the method by which an object shows that another thread has written its arrays. */
    static final String TURN = Marks.PREFIX + "turn";

    // The constants that mark a class with use barriers, one that takes locks, and one that opens scopes.
    static final String USES = Marks.PREFIX + "uses";
    static final String LOCKS = Marks.PREFIX + "locks";
    static final String SCOPES = Marks.PREFIX + "scopes";

    /** The field of the object's lock, and its accessors. */
    static final String LOCK = Marks.PREFIX + "lock";

    /** The method that restores the fields from the undo log. */
    static final String UNDO = Marks.PREFIX + "undo";

    /** The method that passes the fields which may hold untracked objects to the undo log. */
    static final String REACH = Marks.PREFIX + "reach";

    /** The write barrier, which logs the fields once in each scope. */
    static final String TOUCH = Marks.PREFIX + "touch";

    /** The prefix of the methods that replace method references. */
    static final String REFERENCE = Marks.PREFIX + "reference$";

    /** The field that links an object to the change tracker of the durable object that has it. */
    static final String MARK = Marks.PREFIX + "mark";
    /** The static method that gives a new object its initial mark. */
    static final String BORN = Marks.PREFIX + "born";
    /** The static method that notifies the change tracker when a field that may lead to an untracked object is read. */
    static final String MET = Marks.PREFIX + "met";
    /**
     * The static methods that report an unlogged write: one to the change tracker, and one to other threads' rollbacks.
     */
    static final String WROTE = Marks.PREFIX + "wrote";

    /** The methods that write the non-final fields: one to the undo log, and one to a store. */
    static final String SAVE = Marks.PREFIX + "save";

    static final String SAVEABLE_FACE = Type.getInternalName(dev.reknit.runtime.encoding.bytebuddy.MockAccess.class);
    static final String WRITER = Type.getInternalName(StateWriter.class);
    static final String READER = Type.getInternalName(StateReader.class);
    static final String RECORDED = Type.getInternalName(InputHooks.class);
    static final String ORDER = Type.getInternalName(IterationOrder.class);
    static final String FORMER_NAMES = Type.getDescriptor(FormerNames.class);
    /** The constant of a durable class whose methods may write fields by reflection. */
    static final String REFLECTS = Marks.PREFIX + "reflects";
    // The other methods of a saveable class: write the final fields, read the others, and read into final ones.
    static final String SAVE_FINAL = Marks.PREFIX + "saveFinal";
    static final String LOAD = Marks.PREFIX + "load";
    static final String REFILL = Marks.PREFIX + "refill";

    private Names() {}

    /** Whether objects of a woven class log their changes. */
    static boolean isTracked(ClassModel woven) {
        return woven.interfaces().contains(TRACKED_FACE);
    }

    /** Returns whether instances of a woven class have a mark field. */
    static boolean isMarked(ClassModel woven) {
        return woven.interfaces().contains(MARKED_FACE);
    }

    /** Whether objects of a woven class can be saved. */
    static boolean isSaveable(ClassModel woven) {
        return woven.interfaces().contains(SAVEABLE_FACE);
    }

    /** Returns the name of the variant of a method body that runs while a scope is open. */
    static String scoped(String method) {
        return Marks.PREFIX + "scoped$" + method;
    }

    /** Returns the descriptor of the scoped variant of a body, which takes the log as its first parameter. */
    static String scopedDescriptor(String descriptor) {
        return "(" + LOG_DESCRIPTOR + descriptor.substring(1);
    }
}
